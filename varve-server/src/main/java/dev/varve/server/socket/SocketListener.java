package dev.varve.server.socket;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.util.Objects.requireNonNull;

import dev.varve.kv.UsageException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Owns a socket file, and accepts its connections on a thread of its own.
///
/// @threads safe
/// @lifetime until [#close], which deletes the file
public final class SocketListener implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(SocketListener.class.getName());
  private static final int BACKLOG = 1024;
  private static final int RETRY_MILLIS = 250;

  /// Every system takes a path of this length, also with the longer name that it is bound under.
  private static final int PATH_BYTES_MAX = 96;

  /// Takes ownership of a connection, unless it throws.
  public interface Handler {
    /// @param address stands for the socket, as described for [UnixSocket]
    void accept(SocketChannel connection, InetSocketAddress address) throws IOException;
  }

  private final Path file;
  private final ServerSocketChannel channel;
  private final @Nullable Object fileKey;
  private final Thread acceptor;

  /// Creates the socket and any missing directories, or throws [UsageException]. It replaces a
  /// socket that no process listens on, and no other file.
  ///
  /// @param mode the file's permission bits
  /// @param port the TCP port of the same protocol, for the connections' addresses
  public SocketListener(Path path, int mode, int port, Handler handler) {
    file = path.toAbsolutePath();
    if (file.toString().getBytes(UTF_8).length > PATH_BYTES_MAX) {
      throw unusable("the path is longer than " + PATH_BYTES_MAX + " bytes");
    }
    try {
      removeStale();
      channel = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
      fileKey = bind(mode);
    } catch (IOException e) {
      throw unusable(e instanceof AccessDeniedException ? "permission denied" : e.toString());
    }
    InetSocketAddress address = InetSocketAddress.createUnresolved(file.toString(), port);
    acceptor = Thread.ofPlatform().name("varve-socket").start(() -> acceptAll(handler, address));
  }

  private UsageException unusable(String reason) {
    return new UsageException("cannot listen on " + file + ": " + reason + "; choose another path");
  }

  private BasicFileAttributes attributes() throws IOException {
    return Files.readAttributes(file, BasicFileAttributes.class, NOFOLLOW_LINKS);
  }

  private void removeStale() throws IOException {
    if (!Files.exists(file, NOFOLLOW_LINKS)) {
      return;
    }
    if (!isSocket()) {
      throw unusable("it exists and is not a socket");
    }
    // A blocking attempt would wait for a server whose backlog is full.
    try (SocketChannel probe = SocketChannel.open(StandardProtocolFamily.UNIX)) {
      probe.configureBlocking(false);
      probe.connect(UnixDomainSocketAddress.of(file));
      throw unusable("another server is using it");
    } catch (ConnectException _) {
      Files.deleteIfExists(file);
    }
  }

  private boolean isSocket() throws IOException {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? ((int) Files.getAttribute(file, "unix:mode", NOFOLLOW_LINKS) & 0170000) == 0140000
        : attributes().isOther();
  }

  /// Binds in a private directory, so that nobody can connect before the permissions are set.
  private @Nullable Object bind(int mode) throws IOException {
    try {
      Path parent = Files.createDirectories(requireNonNull(file.getParent()));
      if (!file.getFileSystem().supportedFileAttributeViews().contains("posix")) {
        channel.bind(UnixDomainSocketAddress.of(file), BACKLOG);
        return attributes().fileKey();
      }
      Path hidden =
          Files.createDirectory(
              parent.resolve(".%04x".formatted(ThreadLocalRandom.current().nextInt(1 << 16))),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
      Path unpublished = hidden.resolve("s");
      try {
        channel.bind(UnixDomainSocketAddress.of(unpublished), BACKLOG);
        Files.setPosixFilePermissions(unpublished, PosixFilePermissions.fromString(letters(mode)));
        Files.move(unpublished, file);
      } finally {
        Files.deleteIfExists(unpublished);
        Files.delete(hidden);
      }
      return attributes().fileKey();
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static String letters(int mode) {
    StringBuilder letters = new StringBuilder();
    for (int i = 0; i < 9; i++) {
      letters.append((mode & (0400 >> i)) == 0 ? '-' : "rwx".charAt(i % 3));
    }
    return letters.toString();
  }

  private void acceptAll(Handler handler, InetSocketAddress address) {
    while (channel.isOpen()) {
      try {
        SocketChannel connection = channel.accept();
        try {
          handler.accept(connection, address);
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
          connection.close();
          throw e;
        }
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        if (channel.isOpen()) {
          LOG.log(System.Logger.Level.WARNING, "Cannot accept a connection on " + file + ": " + e);
          LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(RETRY_MILLIS));
        }
      }
    }
  }

  /// Returns the socket's absolute path.
  public Path file() {
    return file;
  }

  /// Returns whether the accepting thread has died.
  public boolean hasCrashed() {
    return !acceptor.isAlive() && channel.isOpen();
  }

  /// Stops accepting, and deletes the file unless another has taken its place. Accepted connections
  /// stay open.
  @Override
  public void close() {
    try (ServerSocketChannel _ = channel) {
      if (Objects.equals(fileKey, attributes().fileKey())) {
        Files.delete(file);
      }
    } catch (NoSuchFileException _) {
      // Someone has deleted it already.
    } catch (IOException e) {
      LOG.log(System.Logger.Level.WARNING, "Cannot remove the socket " + file, e);
    }
    try {
      acceptor.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
