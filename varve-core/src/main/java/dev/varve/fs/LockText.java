package dev.varve.fs;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.base.Clock;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The content of a lock file, which names the last writer.
///
/// @param scope where the process id is valid, or null once the writer has released the lock. On
///   Linux it is the boot's id and the namespace of process ids; elsewhere it is empty.
record LockText(LockHolder holder, @Nullable String scope) {
  /// Whether the writer still has the file open.
  enum Presence {
    GONE,
    PRESENT,
    /// The writer is in another container, or this process may not inspect it.
    UNKNOWN
  }

  /// Longer than any text that this class writes.
  private static final int BYTES_MAX = 256;

  private static final Path PROCESSES = Path.of("/proc");
  private static final long OWN_ID = ProcessHandle.current().pid();
  private static final String OWN_SCOPE = ownScope();

  private static String ownScope() {
    try {
      return Files.readString(PROCESSES.resolve("sys/kernel/random/boot_id")).strip()
          + " "
          + Files.readSymbolicLink(PROCESSES.resolve("self/ns/pid"));
    } catch (IOException _) {
      return "";
    }
  }

  /// Returns the text of this process, holding a lock from now on.
  static LockText ofThisProcess() {
    Instant now = Instant.ofEpochMilli(Clock.SYSTEM.wallMillis());
    return new LockText(new LockHolder(OWN_ID, now, true), OWN_SCOPE);
  }

  /// Returns null if the file is empty or has another content.
  static @Nullable LockText read(RandomAccessFile file) throws IOException {
    byte[] text = new byte[BYTES_MAX];
    return parse(new String(text, 0, Math.max(0, file.read(text)), UTF_8));
  }

  static @Nullable LockText parse(String text) {
    long id = -1;
    Instant since = null;
    String scope = null;
    for (String line : text.lines().toList()) {
      try {
        if (line.startsWith("pid=")) {
          id = Long.parseLong(line.substring(4));
        } else if (line.startsWith("since=")) {
          String time = line.substring(6, line.length() - 1);
          since = LocalDateTime.parse(time).toInstant(ZoneOffset.UTC);
        } else if (line.startsWith("open=")) {
          scope = line.substring(5);
        }
      } catch (NumberFormatException | DateTimeException | StringIndexOutOfBoundsException _) {
        return null;
      }
    }
    boolean own = id == OWN_ID && (scope == null || scope.equals(OWN_SCOPE));
    return id < 0 || since == null ? null : new LockText(new LockHolder(id, since, own), scope);
  }

  /// Returns the text that remains when the lock is released, which is the start of this one.
  LockText released() {
    return new LockText(holder, null);
  }

  /// Writes the time as `Instant` does, without its formatter, which takes long to load.
  @Override
  public String toString() {
    return "pid="
        + holder.processId()
        + "\nsince="
        + LocalDateTime.ofInstant(holder.since(), ZoneOffset.UTC)
        + "Z\n"
        + (scope == null ? "" : "open=" + scope + "\n");
  }

  /// Looks for the writer of a file whose lock is free. A copy of the file has the same text, but
  /// the writer does not have it open.
  Presence presence(Path file) {
    if (scope == null || holder.thisProcess() || !bootOf(scope).equals(bootOf(OWN_SCOPE))) {
      return Presence.GONE;
    }
    if (!scope.equals(OWN_SCOPE)) {
      return Presence.UNKNOWN;
    }
    if (scope.isEmpty()) {
      return ProcessHandle.of(holder.processId()).isPresent() ? Presence.UNKNOWN : Presence.GONE;
    }
    try (Stream<Path> descriptors = Files.list(PROCESSES.resolve(holder.processId() + "/fd"))) {
      return descriptors.anyMatch(each -> isSame(each, file)) ? Presence.PRESENT : Presence.GONE;
    } catch (NoSuchFileException _) {
      // Process 1 is missing too if other users' processes are hidden.
      return Files.exists(PROCESSES.resolve("1")) ? Presence.GONE : Presence.UNKNOWN;
    } catch (IOException | UncheckedIOException _) {
      return Presence.UNKNOWN;
    }
  }

  private static String bootOf(String scope) {
    return scope.substring(0, scope.indexOf(' ') + 1);
  }

  private static boolean isSame(Path descriptor, Path file) {
    try {
      return Files.isSameFile(descriptor, file);
    } catch (NoSuchFileException _) {
      return false; // It has just been closed.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
