package dev.varve.format;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.varve.base.Checksum;
import dev.varve.fs.AtomicFile;
import dev.varve.fs.FileSystem;
import dev.varve.fs.OpenMode;
import dev.varve.fs.StoreFile;
import dev.varve.kv.History;
import dev.varve.kv.History.Epoch;
import dev.varve.kv.History.OpenFork;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/// Derives, encodes and stores a [History]; `docs/format/history.md` has the format.
public final class HistoryFile {
  /// The name of the file.
  public static final String NAME = "HISTORY";

  private static final String FORK = "fork";
  private static final int BYTES_MAX = 1 << 20;

  private HistoryFile() {}

  /// Returns the history of a store without the file.
  public static History first(StoreId store) {
    long id = store.high() | 1;
    return new History(id, 0, 0, Instant.EPOCH, List.of(new Epoch(id, 0, Instant.EPOCH)), null);
  }

  /// Returns the history of a copy that starts with an epoch.
  public static History fork(History parent, Epoch start) {
    OpenFork earlier = parent.openFork();
    long shared = earlier == null ? start.after() : Math.min(earlier.after(), start.after());
    return new History(
        start.id(),
        parent.id(),
        start.after(),
        start.began(),
        with(parent, start).epochs(),
        new OpenFork(shared, List.of()));
  }

  /// Adds an epoch, and drops those that it leaves without commits.
  public static History with(History history, Epoch next) {
    List<Epoch> epochs = new ArrayList<>();
    for (Epoch epoch : history.epochs()) {
      if (epoch.after() < next.after()) {
        epochs.add(epoch);
      }
    }
    epochs.add(next);
    return new History(
        history.id(),
        history.parent(),
        history.forkedAfter(),
        history.began(),
        epochs.subList(Math.max(0, epochs.size() - History.EPOCHS_MAX), epochs.size()),
        history.openFork());
  }

  /// Returns the file's content.
  public static byte[] encode(History history) {
    OpenFork fork = history.openFork();
    StringBuilder text = new StringBuilder(fork == null ? "version=1\n" : "version=2\n");
    line(
        text,
        "history",
        history.id(),
        history.parent(),
        history.forkedAfter(),
        history.began().toEpochMilli());
    for (Epoch epoch : history.epochs()) {
      line(text, "epoch", epoch.id(), epoch.after(), epoch.began().toEpochMilli());
    }
    if (fork != null) {
      line(
          text,
          FORK,
          LongStream.concat(
                  LongStream.of(fork.after()), fork.consumers().stream().mapToLong(Long::longValue))
              .toArray());
    }
    line(text, "checksum", Integer.toUnsignedLong(Checksum.of(text.toString().getBytes(US_ASCII))));
    return text.toString().getBytes(US_ASCII);
  }

  private static void line(StringBuilder text, String name, long... numbers) {
    text.append(name);
    for (int i = 0; i < numbers.length; i++) {
      text.append(i == 0 ? '=' : ' ').append(Long.toHexString(numbers[i]));
    }
    text.append('\n');
  }

  /// Returns null unless the bytes are a result of [#encode].
  public static @Nullable History decode(byte[] bytes) {
    String[] lines = new String(bytes, US_ASCII).split("\n", -1);
    try {
      long[] head = numbers(lines[1]);
      List<Epoch> epochs = new ArrayList<>();
      OpenFork fork = null;
      for (int i = 2; i < lines.length - 2; i++) {
        long[] line = numbers(lines[i]);
        if (lines[i].startsWith(FORK)) {
          fork = new OpenFork(line[0], Arrays.stream(line).skip(1).boxed().toList());
        } else {
          epochs.add(new Epoch(line[0], line[1], Instant.ofEpochMilli(line[2])));
        }
      }
      History history =
          new History(head[0], head[1], head[2], Instant.ofEpochMilli(head[3]), epochs, fork);
      return Arrays.equals(bytes, encode(history)) ? history : null;
    } catch (NumberFormatException | IndexOutOfBoundsException _) {
      return null;
    }
  }

  private static long[] numbers(String line) {
    String[] words = line.substring(line.indexOf('=') + 1).split(" ", -1);
    long[] numbers = new long[words.length];
    for (int i = 0; i < words.length; i++) {
      numbers[i] = Long.parseUnsignedLong(words[i], 16);
    }
    return numbers;
  }

  /// Reads the file of a store. Returns null if it is corrupt or of another version.
  ///
  /// @throws IOException if an I/O error occurs
  public static @Nullable History read(FileSystem fs, Path directory) throws IOException {
    try (StoreFile file = fs.open(directory.resolve(NAME), OpenMode.READ)) {
      byte[] bytes = new byte[(int) Math.min(file.size(), BYTES_MAX)];
      file.readFully(0, MemorySegment.ofArray(bytes));
      return decode(bytes);
    }
  }

  /// Replaces the file atomically and durably.
  ///
  /// @throws IOException if an I/O error occurs
  public static void write(FileSystem fs, Path directory, History history) throws IOException {
    byte[] bytes = encode(history);
    try (AtomicFile file =
        AtomicFile.begin(
            fs,
            directory.resolve(NAME),
            directory.resolve(NAME + StoreFileName.TEMPORARY_SUFFIX))) {
      file.append(bytes, 0, bytes.length);
      file.commit();
    }
  }
}
