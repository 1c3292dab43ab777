package dev.varve.s3;

import dev.varve.fs.ObjectStorage;
import dev.varve.fs.PendingFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Files that are appended to. Each is a sequence of objects, called pieces: one with the file's
/// name, and the others named by their offsets in a directory of their own. A short last piece is
/// written again with the new bytes, so the number of objects follows the size and not the age.
///
/// A piece that the credentials may not delete is emptied instead.
///
/// @threads safe, with one writer for each file
final class GrowingFiles {
  private static final int PIECE_BYTES_MIN = 64 << 10;
  private static final int PIECE_BYTES_MAX = 1 << 20;
  private static final int TAILS_MAX = 64;
  private static final Duration TRUSTED = Duration.ofMinutes(1);

  /// The piece that receives the next bytes.
  ///
  /// @param tag null if it does not exist yet
  /// @param checkedAt when the file was last seen to exist
  /// @param emptied the tags of later pieces that are empty, by offset
  @SuppressWarnings("ArrayRecordComponent")
  private record Tail(
      long start, @Nullable String tag, byte[] bytes, long checkedAt, Map<Long, String> emptied) {}

  private final Bucket bucket;
  private final LinkedHashMap<String, Tail> tails = new LinkedHashMap<>();

  GrowingFiles(Bucket bucket) {
    this.bucket = bucket;
  }

  /// Returns the pieces after the first, by offset.
  NavigableMap<Long, Entry> appended(String key) throws IOException {
    NavigableMap<Long, Entry> pieces = new TreeMap<>();
    bucket
        .list(key + ObjectStorage.APPENDIX + "/")
        .forEach((name, piece) -> {
          if (name.matches("\\d{16}")) {
            pieces.put(Long.valueOf(name), piece);
          }
        });
    return pieces;
  }

  /// Returns the pieces that have the file's bytes, by offset.
  NavigableMap<Long, Entry> pieces(String key) throws IOException {
    NavigableMap<Long, Entry> pieces = allPieces(key);
    pieces.tailMap(0L, false).values().removeIf(piece -> piece.size() == 0);
    return pieces;
  }

  private NavigableMap<Long, Entry> allPieces(String key) throws IOException {
    // The first piece is final once there is a second, so this order never sees a gap.
    NavigableMap<Long, Entry> pieces = appended(key);
    Entry first = bucket.find(key);
    if (first == null) {
      throw new NoSuchFileException(bucket.url(key));
    }
    pieces.put(0L, first);
    return pieces;
  }

  /// Removes and returns what is known about the end of a file.
  private synchronized @Nullable Tail take(String key) {
    return tails.remove(key);
  }

  /// Forgets the files that may have been changed by other means.
  synchronized void forget(String prefix) {
    tails.keySet().removeIf(key -> key.startsWith(prefix));
  }

  private synchronized void remember(String key, Tail tail) {
    tails.put(key, tail);
    if (tails.size() > TAILS_MAX) {
      tails.pollFirstEntry();
    }
  }

  PendingFile append(String key, long offset, Guard guard) throws IOException {
    Tail tail = take(key);
    if (tail != null && System.nanoTime() - tail.checkedAt > TRUSTED.toNanos()) {
      tail =
          bucket.find(key) == null
              ? null
              : new Tail(tail.start, tail.tag, tail.bytes, System.nanoTime(), tail.emptied);
    }
    return new Output(
        key,
        tail != null && tail.start + tail.bytes.length == offset ? tail : cut(key, offset, guard),
        guard);
  }

  /// Removes what an interrupted writer has left after an offset.
  private Tail cut(String key, long offset, Guard guard) throws IOException {
    NavigableMap<Long, Entry> pieces =
        offset == 0 && bucket.find(key) == null ? appended(key) : allPieces(key);
    Map<Long, String> emptied = new HashMap<>();
    pieces.forEach((start, piece) -> {
      if (piece.size() == 0) {
        emptied.put(start, piece.tag());
      }
    });
    pieces.keySet().removeAll(emptied.keySet());
    Map.Entry<Long, Entry> last = pieces.lowerEntry(offset);
    if ((last == null ? 0 : last.getKey() + last.getValue().size()) < offset) {
      throw new NoSuchFileException(bucket.url(key), null, "it was truncated");
    }
    NavigableMap<Long, Entry> later = pieces.tailMap(offset, true).descendingMap();
    try {
      bucket.delete(List.copyOf(later.values()), guard);
    } catch (AccessDeniedException _) {
      for (Map.Entry<Long, Entry> each : later.entrySet()) {
        Entry piece = bucket.find(each.getValue().key());
        if (piece != null) {
          emptied.put(each.getKey(), bucket.put(piece.key(), new Body(), piece.tag(), guard).tag());
        }
      }
    }
    if (last == null || last.getValue().size() > PIECE_BYTES_MAX) {
      return new Tail(offset, null, new byte[0], System.nanoTime(), emptied);
    }
    Bucket.Content piece = bucket.read(last.getValue().key(), PIECE_BYTES_MAX);
    return new Tail(
        last.getKey(),
        piece.tag(),
        Arrays.copyOf(piece.bytes(), (int) (offset - last.getKey())),
        System.nanoTime(),
        emptied);
  }

  private final class Output extends PendingFile {
    private final String key;
    private final Guard guard;
    private final Body body;
    private final long checkedAt;
    private final Map<Long, String> emptied;
    private long start;
    private @Nullable String tag;

    Output(String key, Tail tail, Guard guard) {
      this.key = key;
      this.guard = guard;
      body = Body.of(tail.bytes);
      checkedAt = tail.checkedAt;
      emptied = tail.emptied;
      start = tail.start;
      tag = tail.tag;
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int done = 0; done < length; ) {
        if (body.size() == PIECE_BYTES_MAX) {
          send();
        }
        int piece = Math.min(length - done, PIECE_BYTES_MAX - body.size());
        body.add(bytes, offset + done, piece);
        done += piece;
      }
    }

    private void send() throws IOException {
      String piece =
          start == 0
              ? key
              : String.format(Locale.ROOT, "%s%s/%016d", key, ObjectStorage.APPENDIX, start);
      tag = bucket.put(piece, body, tag != null ? tag : emptied.remove(start), guard).tag();
      if (body.size() >= PIECE_BYTES_MIN) {
        start += body.size();
        tag = null;
        body.clear();
      }
    }

    @Override
    public long commit() throws IOException {
      send();
      remember(key, new Tail(start, tag, body.open().readAllBytes(), checkedAt, emptied));
      return start + body.size();
    }
  }
}
