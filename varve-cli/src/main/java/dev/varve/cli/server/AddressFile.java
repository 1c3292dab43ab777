package dev.varve.cli.server;

import dev.varve.cli.console.JsonLine;
import dev.varve.fs.PrivateFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// `run/server.json` in a store's directory, through which local clients find its server. The
/// contents count only while the server locks the file, so clients ignore a killed server's.
///
/// @lifetime from after the store has opened until after it has closed, so that a client can wait
///   for the directory
final class AddressFile implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(AddressFile.class.getName());
  private static final int VERSION = 1;

  private @Nullable FileChannel channel;

  /// Writes and locks the file. A server can do without it, as on a full disk.
  void publish(Path store, JsonLine addresses, @Nullable Duration linger) {
    addresses.put("version", VERSION).put("pid", ProcessHandle.current().pid());
    if (linger != null) {
      addresses.put("lingerMillis", linger.toMillis());
    }
    try {
      Path file =
          Files.createDirectories(store.resolve("run"), PrivateFiles.forDirectory(store))
              .resolve("server.json");
      Files.writeString(file, addresses.end() + "\n");
      channel = FileChannel.open(file, StandardOpenOption.WRITE);
      var _ = channel.lock();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "Local clients cannot find this server: " + e);
    }
  }

  @Override
  public void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
