package dev.varve.server.redis.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.command.Args;
import dev.varve.server.reply.Packet;
import dev.varve.server.reply.Reply;
import java.util.Arrays;
import java.util.List;

/// Something that a transaction does in one shard.
///
/// @param vital whether an error reply aborts the transaction
public record Operation(Kind kind, int database, Args args, boolean vital) {
  /// Fails the step whose [Kind#CHECK] found a change.
  public static final String CHANGED = "CHANGED a watched key has changed";

  /// A kind's position is its code.
  public enum Kind {
    /// A data command.
    COMMAND,
    /// Returns the stamp of the key in position 0.
    STAMP,
    /// Requires the key in position 0 to have the stamp in position 1.
    CHECK,
    /// Empties the database.
    FLUSH,

    /// A data command without keyspace events.
    QUIET_COMMAND,

    /// Reports a keyspace event: the key, the letter of its class, and its name.
    EVENT
  }

  /// The reply, and what a blocking command would wait for.
  ///
  /// @param blockMillis -1 unless the command would block; 0 for no limit
  /// @param retry the arguments for the next try
  public record Result(Reply reply, long blockMillis, List<byte[]> retry) {
    public Result(Reply reply) {
      this(reply, -1, List.of());
    }

    void writeTo(Packet out) {
      out.reply(reply).number(blockMillis).list(retry, out::bytes);
    }

    public static Result read(Packet.Reader in) {
      return new Result(in.reply(), in.number(), in.list(in::bytes));
    }
  }

  /// Returns a vital operation.
  ///
  /// @param words byte arrays, or values that are passed as text
  public static Operation of(Kind kind, int database, Object... words) {
    byte[][] values =
        Arrays.stream(words)
            .map(word -> word instanceof byte[] raw ? raw : word.toString().getBytes(UTF_8))
            .toArray(byte[][]::new);
    return new Operation(kind, database, new Args(values), true);
  }

  @SuppressWarnings("EnumOrdinal")
  void writeTo(Packet out) {
    out.code(kind.ordinal()).code(database).list(args.from(0), out::bytes).flag(vital);
  }

  static Operation read(Packet.Reader in) {
    return new Operation(
        Kind.values()[in.code()],
        in.code(),
        new Args(in.list(in::bytes).toArray(byte[][]::new)),
        in.flag());
  }
}
