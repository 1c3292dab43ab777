package dev.varve.fs;

import dev.varve.base.Nap;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/// Bounds the file descriptors of all stores in the process by closing the least recently used. A
/// [Descriptor] reopens its file on the next access.
///
/// @threads safe
class DescriptorPool {
  private static final int LIMIT_MIN = 8;
  private static final int LIMIT_MAX = 16_384;

  /** Where the limit cannot be read: the JVM raises it to 10,240 on macOS, and Windows has none. */
  private static final int ASSUMED_PROCESS_LIMIT = 4096;

  private static final long RETRY_NANOS = 10_000_000;
  private static final int RETRIES = 20;

  /// A call that needs a new descriptor.
  interface Opener<T> {
    T open() throws IOException;
  }

  private final int limit;

  /** Open descriptors in second-chance order. The monitor guards this and the next two fields. */
  private final SequencedSet<Descriptor> open = new LinkedHashSet<>();

  private final Map<Path, List<OsFile>> files = new HashMap<>();
  private int used;

  DescriptorPool(int limit) {
    this.limit = limit;
  }

  /// Creates a pool of `varve.maxOpenFiles` descriptors, by default half the process limit.
  static DescriptorPool forProcess() {
    int half = (int) Math.min(processLimit() / 2, LIMIT_MAX);
    return new DescriptorPool(Math.max(LIMIT_MIN, Integer.getInteger("varve.maxOpenFiles", half)));
  }

  private static long processLimit() {
    String label = "Max open files";
    try (InputStream in = new FileInputStream("/proc/self/limits")) {
      String text = new String(in.readAllBytes(), StandardCharsets.US_ASCII);
      String values = text.substring(text.indexOf(label) + label.length()).strip();
      return Long.parseLong(values.substring(0, values.indexOf(' ')));
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException notLinux) {
      return ASSUMED_PROCESS_LIMIT;
    }
  }

  /// Runs `opener`. While the process has no descriptors left, closes idle ones and retries.
  ///
  /// @param mustSucceed whether to wait without limit, because an error would fail the store
  /// @throws NoSpaceException if no descriptor became free; the caller may try again
  <T> T open(Path path, boolean mustSucceed, Opener<T> opener) throws IOException {
    int retries = 0;
    while (true) {
      try {
        return opener.open();
      } catch (IOException e) {
        if (!String.valueOf(e.getMessage()).contains("Too many open files")) {
          throw e;
        }
        if (closeIdle()) {
          continue;
        }
        if (!mustSucceed && retries++ == RETRIES) {
          throw new NoSpaceException(
              path, "too many open files; close some or raise the limit (ulimit -n)", e);
        }
        Nap.of(this, RETRY_NANOS);
      }
    }
  }

  /// Counts a descriptor that was opened, and closes others to stay within the limit.
  synchronized void opened(Descriptor descriptor) {
    open.add(descriptor);
    used += descriptor.weight();
    while (used > limit && closeIdle()) {
      // Descriptors that are in use may exceed the limit.
    }
  }

  synchronized void closed(Descriptor descriptor) {
    if (open.remove(descriptor)) {
      used -= descriptor.weight();
    }
  }

  /// Returns how many descriptors are open.
  synchronized int used() {
    return used;
  }

  private synchronized boolean closeIdle() {
    for (int left = 2 * open.size(); left > 0; left--) {
      Descriptor oldest = open.getFirst();
      if (oldest.closeIfIdle()) {
        return true;
      }
      open.addLast(oldest);
    }
    return false;
  }

  synchronized void register(OsFile file) {
    files.computeIfAbsent(key(file.path()), _ -> new ArrayList<>(1)).add(file);
  }

  synchronized void unregister(OsFile file) {
    files.computeIfPresent(
        key(file.path()), (_, all) -> all.remove(file) && all.isEmpty() ? null : all);
  }

  /// Keeps the handles of a file usable although it is about to lose its name.
  void beforeUnlink(Path path) throws IOException {
    List<OsFile> affected;
    synchronized (this) {
      affected = List.copyOf(files.getOrDefault(key(path), List.of()));
    }
    for (OsFile file : affected) {
      file.keepOpen();
    }
  }

  private static Path key(Path path) {
    return path.toAbsolutePath().normalize();
  }
}
