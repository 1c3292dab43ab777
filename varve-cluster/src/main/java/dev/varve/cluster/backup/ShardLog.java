package dev.varve.cluster.backup;

import dev.varve.cluster.storage.EntryCodec;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.Change;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.StoreIoException;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/// The archived Raft log of a shard. A file is a sequence of pieces, and each piece is a [Blocks]
/// stream of consecutive entries.
public final class ShardLog {
  private ShardLog() {}

  /// The entries of a shard after the index `after`, up to and including `last`.
  public record Span(int shard, long after, long last) {}

  /// Reports that the archive cannot continue, because entries or a file are gone.
  public static final class GapException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public GapException(String message) {
      super(message);
    }
  }

  /// Durably adds a piece at the end of `log`, and returns the file's new length.
  ///
  /// @param entries returns the changes at an index, or null if the Raft log no longer has them
  public static long append(
      Directory directory,
      Manifest.Log log,
      Span span,
      LongFunction<@Nullable List<Change>> entries,
      @Nullable KeyProvider keys) {
    return directory.append(
        log.file(),
        log.bytes(),
        file -> {
          try (Blocks.Output blocks =
              new Blocks.Output(file, keys == null ? null : keys.currentKey())) {
            DataOutputStream out = new DataOutputStream(blocks);
            out.writeInt(span.shard);
            out.writeLong(span.after);
            out.writeLong(span.last);
            for (long index = span.after + 1; index <= span.last; index++) {
              List<Change> changes = entries.apply(index);
              if (changes == null) {
                throw new GapException("the log of shard " + span.shard + " was truncated");
              }
              write(changes, out);
            }
            out.flush();
          }
        });
  }

  /// Returns whether a change is part of the state that a restore returns.
  public static boolean isArchived(Change change) {
    return !change.keyspace().equals(ShardStore.MESSAGES)
        && ShardStore.isBackedUp(change.keyspace());
  }

  private static void write(List<Change> changes, DataOutputStream out) throws IOException {
    ByteBuffer entry = EntryCodec.encode(changes.stream().filter(ShardLog::isArchived).toList());
    out.writeInt(entry.remaining());
    out.write(entry.array(), entry.arrayOffset(), entry.remaining());
  }

  /// Passes the entries that follow a part's runs to `target`, in order.
  static void replay(Manifest.Part part, Loader source, Consumer<List<Change>> target) {
    long applied = part.index();
    for (Manifest.Log log : part.logs()) {
      Path path = Path.of(log.file());
      try (InputStream file = new BufferedInputStream(source.files().apply(log.file()))) {
        for (long offset = 0; offset < log.bytes(); ) {
          Blocks.Input piece = new Blocks.Input(path, file, source.keys());
          applied = replayPiece(piece, part.shard(), applied, target);
          offset += piece.length();
        }
      } catch (EOFException _) {
        throw CorruptionException.ofBackup(path, 0, log.bytes() + " bytes", "a shorter file");
      } catch (IOException e) {
        throw new StoreIoException("cannot read " + path, e);
      }
    }
  }

  /// Returns the last index applied. The runs can already contain the first entries of the log.
  private static long replayPiece(
      Blocks.Input piece, int shard, long applied, Consumer<List<Change>> target)
      throws IOException {
    DataInputStream in = new DataInputStream(piece);
    Span span = new Span(in.readInt(), in.readLong(), in.readLong());
    if (span.shard != shard || span.after > applied || span.last < applied) {
      throw piece.corrupt(
          "the log of shard " + shard + " after index " + applied,
          "that of shard " + span.shard + " after index " + span.after);
    }
    for (long index = span.after + 1; index <= span.last; index++) {
      int length = in.readInt();
      if (length <= 0) {
        throw piece.corrupt("a length", Integer.toString(length));
      }
      byte[] entry = in.readNBytes(length);
      if (index > applied) {
        target.accept(EntryCodec.decode(ByteBuffer.wrap(entry)));
      }
    }
    return span.last;
  }
}
