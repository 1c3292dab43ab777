package dev.varve.store.state;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.varve.base.Background;
import dev.varve.base.Clock;
import dev.varve.format.StoreFileName;
import dev.varve.fs.AtomicFile;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.WriteVolume;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Measures a store's write volume, and saves it so that a later process can report it. The file is
/// informational: errors in reading or writing it are ignored.
///
/// @threads safe
public final class WriteHistory {
  /// The name of the file.
  public static final String NAME = "WRITES";

  /// A shorter run says little about a day, and must not replace the figures of a longer one.
  private static final long INTERVAL_NANOS = Duration.ofMinutes(10).toNanos();

  private static final int BYTES_MAX = 128;

  private final MeteredFiles files;
  private final Path path;
  private final Clock clock;
  private final long openedNanos;
  private final AtomicLong savedNanos;

  public WriteHistory(MeteredFiles files, Path directory, Clock clock) {
    this.files = files;
    this.path = directory.resolve(NAME);
    this.clock = clock;
    this.openedNanos = clock.nanos();
    this.savedNanos = new AtomicLong(openedNanos);
  }

  /// Returns whether a name is that of the file, or of a copy that a crash or encryption has left.
  static boolean isOwn(String name) {
    return name.equals(NAME)
        || name.equals(NAME + StoreFileName.TEMPORARY_SUFFIX)
        || name.equals(NAME + StagedFiles.SUFFIX);
  }

  /// Returns the volume since the store was opened.
  public WriteVolume current() {
    return new WriteVolume(
        files.logWritten(), files.dataWritten(), Duration.ofNanos(clock.nanos() - openedNanos));
  }

  /// Saves the volume in the background, at most once in ten minutes.
  public void saveIfDue(Background background) {
    long last = savedNanos.get();
    long now = clock.nanos();
    if (now - last >= INTERVAL_NANOS && savedNanos.compareAndSet(last, now)) {
      background.submit(this::save);
    }
  }

  /// Saves the volume, if the store has been open for ten minutes and has written to its log.
  public synchronized void save() {
    WriteVolume volume = current();
    if (volume.elapsed().toNanos() < INTERVAL_NANOS || volume.logBytes() == 0) {
      return;
    }
    byte[] bytes = encode(volume).getBytes(US_ASCII);
    Path temporary = path.resolveSibling(NAME + StoreFileName.TEMPORARY_SUFFIX);
    try (AtomicFile file = AtomicFile.begin(files, path, temporary)) {
      file.append(bytes, 0, bytes.length);
      file.commit();
    } catch (IOException _) {
      // The earlier figures stay.
    }
  }

  static String encode(WriteVolume volume) {
    return "version=1\nlog="
        + volume.logBytes()
        + "\ndata="
        + volume.dataBytes()
        + "\nmillis="
        + volume.elapsed().toMillis()
        + "\n";
  }

  /// Returns the saved volume, unless the file is missing, unreadable or of another version.
  public Optional<WriteVolume> saved() {
    byte[] bytes = new byte[BYTES_MAX];
    try (StoreFile file = files.open(path, OpenMode.READ)) {
      Matcher text =
          Pattern.compile("version=1\nlog=(\\d{1,18})\ndata=(\\d{1,18})\nmillis=(\\d{1,18})\n")
              .matcher(new String(bytes, 0, file.read(0, MemorySegment.ofArray(bytes)), US_ASCII));
      return text.matches()
          ? Optional.of(
              new WriteVolume(
                  Long.parseLong(text.group(1)),
                  Long.parseLong(text.group(2)),
                  Duration.ofMillis(Long.parseLong(text.group(3)))))
          : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
