package dev.varve.cli.transfer;

import dev.varve.fs.FilesInUse;
import dev.varve.fs.ObjectStorage;
import dev.varve.fs.PendingFile;
import dev.varve.fs.PrivateFiles;
import dev.varve.kv.UsageException;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Set;

/// Creates a file that appears only when it is complete and synced.
final class NewFile {
  /// Writes the content and returns a report.
  interface Content<T> {
    T writeTo(OutputStream out) throws IOException;
  }

  private NewFile() {}

  static <T> T write(Path file, Content<T> content) throws IOException {
    if (Files.exists(file)) {
      throw new UsageException(file + " already exists; remove it or choose another name");
    }
    ObjectStorage storage = ObjectStorage.of(file);
    if (storage != null) {
      try (PendingFile out = storage.create(file)) {
        T report = content.writeTo(out);
        out.commit();
        return report;
      }
    }
    Path part = file.resolveSibling(file.getFileName() + ".part");
    try {
      T report;
      try (FileChannel channel =
              FileChannel.open(
                  part,
                  Set.of(
                      StandardOpenOption.CREATE,
                      StandardOpenOption.TRUNCATE_EXISTING,
                      StandardOpenOption.WRITE),
                  PrivateFiles.forFile(part));
          OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), 1 << 18)) {
        report = content.writeTo(out);
        out.flush();
        channel.force(true);
      }
      FilesInUse.await(() -> Files.move(part, file, StandardCopyOption.ATOMIC_MOVE));
      return report;
    } finally {
      boolean _ = Files.deleteIfExists(part);
    }
  }
}
