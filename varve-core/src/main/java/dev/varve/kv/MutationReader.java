package dev.varve.kv;

import dev.varve.base.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decodes the mutations of a [MutationWriter] in order, without copying. On any input, [#next]
/// returns true for a mutation within [Limits], or else false; [#problem] distinguishes corruption
/// from the end.
///
/// @threads one at a time
/// @lifetime keys and values are in [#array] and stay valid until it is modified
public final class MutationReader {
  /// The type of a mutation.
  public enum Kind {
    /// Sets a value.
    PUT,
    /// Deletes a key.
    DELETE,
    /// Deletes a range of keys.
    DELETE_RANGE,
    /// Creates a keyspace.
    CREATE_KEYSPACE,
    /// Drops a keyspace.
    DROP_KEYSPACE,
    /// Adds bulk-loaded files or leaves to a keyspace.
    INGEST
  }

  private static final Kind[] KINDS = Kind.values();

  private byte[] array = new byte[0];
  private int at;
  private int limit;
  private Kind kind = Kind.PUT;
  private int keyspace;
  private int keyOffset;
  private int keyLength;
  private int valueOffset;
  private int valueLength;
  private int rangeFlags;
  private long leafEntries;
  private List<IngestedFile> ingested = List.of();
  private @Nullable String problem;

  /// Creates an empty reader; call [#reset] to use it.
  public MutationReader() {}

  /// Starts reading from `offset` inclusive to `end` exclusive.
  public MutationReader reset(byte[] newArray, int offset, int end) {
    array = newArray;
    at = offset;
    limit = end;
    problem = null;
    return this;
  }

  /// Starts reading at the mutation after the current one of `other`, which does not move.
  public MutationReader resetAfter(MutationReader other) {
    return reset(other.array, other.at, other.limit);
  }

  /// Moves to the next mutation. False at the end and at damage.
  public boolean next() {
    if (at >= limit || problem != null) {
      return false;
    }
    int code = array[at++];
    if (code < 1 || code > MutationWriter.INGEST_LEAVES) {
      return damaged("unknown mutation type " + code);
    }
    kind = code == MutationWriter.INGEST_LEAVES ? Kind.INGEST : KINDS[code - 1];
    keyspace = length(Integer.MAX_VALUE);
    if (keyspace < 0) {
      return damaged("invalid keyspace id");
    }
    return switch (kind) {
      case PUT -> readPut();
      case DELETE -> readDelete();
      case DELETE_RANGE -> readDeleteRange();
      case CREATE_KEYSPACE -> readCreateKeyspace();
      case DROP_KEYSPACE -> true;
      case INGEST -> code == MutationWriter.INGEST ? readIngest() : readLeaves();
    };
  }

  private boolean readPut() {
    keyLength = length(Limits.KEY_BYTES_MAX);
    valueLength = length(Limits.VALUE_BYTES_MAX);
    if (keyLength < 1 || valueLength < 0 || keyLength > limit - at) {
      return damaged("invalid lengths in a put");
    }
    keyOffset = at;
    at += keyLength;
    valueOffset = at;
    if (valueLength > limit - at) {
      return damaged("a put ends too early");
    }
    at += valueLength;
    return true;
  }

  private boolean readDelete() {
    keyLength = length(Limits.KEY_BYTES_MAX);
    if (keyLength < 1 || keyLength > limit - at) {
      return damaged("invalid length in a delete");
    }
    keyOffset = at;
    at += keyLength;
    return true;
  }

  private boolean readDeleteRange() {
    rangeFlags = at < limit ? array[at++] : -1;
    if ((rangeFlags & ~(MutationWriter.HAS_FROM | MutationWriter.HAS_TO)) != 0) {
      return damaged("invalid range flags");
    }
    keyOffset = at;
    keyLength = 0;
    valueOffset = at;
    valueLength = 0;
    if ((rangeFlags & MutationWriter.HAS_FROM) != 0) {
      keyLength = length(Limits.KEY_BYTES_MAX);
      keyOffset = at;
      if (keyLength < 0 || keyLength > limit - at) {
        return damaged("invalid lower bound of a range");
      }
      at += keyLength;
    }
    if ((rangeFlags & MutationWriter.HAS_TO) != 0) {
      valueLength = length(Limits.KEY_BYTES_MAX);
      valueOffset = at;
      if (valueLength < 0 || valueLength > limit - at) {
        return damaged("invalid upper bound of a range");
      }
      at += valueLength;
    }
    return true;
  }

  private boolean readCreateKeyspace() {
    keyLength = length(Limits.NAME_BYTES_MAX);
    keyOffset = at;
    if (keyLength < 1 || keyLength > limit - at) {
      return damaged("invalid keyspace name");
    }
    at += keyLength;
    valueLength = length(Integer.MAX_VALUE);
    valueOffset = at;
    if (valueLength < 0 || valueLength > limit - at) {
      return damaged("invalid keyspace options");
    }
    at += valueLength;
    return true;
  }

  private boolean readIngest() {
    long count = number();
    if (count < 1 || count > limit - at) {
      return damaged("invalid number of ingested files");
    }
    ingested = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      long number = number();
      long fileBytes = number();
      long entries = number();
      if (number < 1 || fileBytes < 1 || entries < 1 || limit - at < Long.BYTES) {
        return damaged("invalid ingested file");
      }
      ingested.add(new IngestedFile(number, fileBytes, entries, Bytes.getLong(array, at)));
      at += Long.BYTES;
    }
    return true;
  }

  private boolean readLeaves() {
    ingested = List.of();
    leafEntries = number();
    valueLength = length(Limits.BATCH_BYTES_MAX);
    valueOffset = at;
    if (leafEntries < 1 || valueLength < 1 || valueLength > limit - at) {
      return damaged("invalid ingested leaves");
    }
    at += valueLength;
    return true;
  }

  /** Reads a number, or answers -1. */
  private long number() {
    long value = Varints.read(array, at, limit);
    at += value < 0 ? 0 : Varints.size(value);
    return value;
  }

  /** Reads a length, or answers -1. */
  private int length(int max) {
    // A commit is read several times, and most of its numbers have one byte.
    if (at < limit && array[at] >= 0 && array[at] <= max) {
      return array[at++];
    }
    long value = Varints.read(array, at, limit);
    if (value < 0 || value > max) {
      return -1;
    }
    at += Varints.size(value);
    return (int) value;
  }

  private boolean damaged(String what) {
    problem = what;
    return false;
  }

  /// Returns where the current mutation ends in [#array].
  int end() {
    return at;
  }

  /// Describes the corruption found, or returns null.
  public @Nullable String problem() {
    return problem;
  }

  /// Returns the type of the current mutation.
  public Kind kind() {
    return kind;
  }

  /// The number of the keyspace that it concerns.
  public int keyspace() {
    return keyspace;
  }

  /// Returns the array that holds keys and values.
  public byte[] array() {
    return array;
  }

  /// Returns where the key of a put or delete begins.
  public int keyOffset() {
    return keyOffset;
  }

  /// How long the key of a put or delete is.
  public int keyLength() {
    return keyLength;
  }

  /// Returns where the value of a put begins.
  public int valueOffset() {
    return valueOffset;
  }

  /// How long the value of a put is.
  public int valueLength() {
    return valueLength;
  }

  /// A copy of the key of a put or delete.
  public byte[] key() {
    return Arrays.copyOfRange(array, keyOffset, keyOffset + keyLength);
  }

  /// A copy of the value of a put.
  public byte[] value() {
    return Arrays.copyOfRange(array, valueOffset, valueOffset + valueLength);
  }

  /// The range of a range delete.
  public KeyRange range() {
    boolean hasFrom = (rangeFlags & MutationWriter.HAS_FROM) != 0;
    boolean hasTo = (rangeFlags & MutationWriter.HAS_TO) != 0;
    if (hasFrom && hasTo) {
      return KeyRange.of(key(), value());
    }
    if (hasFrom) {
      return KeyRange.atLeast(key());
    }
    return hasTo ? KeyRange.lessThan(value()) : KeyRange.all();
  }

  /// The files of an ingest.
  public List<IngestedFile> ingestedFiles() {
    return List.copyOf(ingested);
  }

  /// Returns the description of an ingest's B+Tree leaves, or null if it adds files.
  public byte @Nullable [] ingestedLeaves() {
    return ingested.isEmpty() ? value() : null;
  }

  /// Returns the number of entries that an ingest adds.
  public long ingestedEntries() {
    return ingested.isEmpty()
        ? leafEntries
        : ingested.stream().mapToLong(IngestedFile::entries).sum();
  }

  /// The name of a keyspace being created.
  public String name() {
    return new String(array, keyOffset, keyLength, StandardCharsets.UTF_8);
  }

  /// The options' text of a keyspace being created.
  public String optionsText() {
    return new String(array, valueOffset, valueLength, StandardCharsets.UTF_8);
  }
}
