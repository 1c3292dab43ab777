package dev.varve.sync.subscription;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A message of a replication stream, with version 1 of `pgoutput` inside.
sealed interface Event {
  /// Stands for a large value that an update has not changed. The other values are text or null.
  Object UNCHANGED = new Object();

  /// Everything before the position has been sent.
  record Keepalive(long position, boolean wantsReply) implements Event {}

  /// @param position that of the commit
  record Begin(long position) implements Event {}

  record Commit(long end) implements Event {}

  /// @param key the names of the replica identity's columns
  /// @param full whether the identity is the whole row, which need not be unique
  record Relation(int oid, Name name, List<String> columns, List<String> key, boolean full)
      implements Event {}

  /// An insert, update or deletion, by its letter. A row that was not sent is the same as the
  /// other.
  record Change(char action, int relation, List<@Nullable Object> old, List<@Nullable Object> row)
      implements Event {}

  record Truncate(List<Integer> relations, boolean restart) implements Event {}

  /// Returns null for a message that a subscriber does not need.
  static @Nullable Event parse(byte[] message) {
    ByteBuffer in = ByteBuffer.wrap(message);
    try {
      return switch (in.get()) {
        case 'k' -> new Keepalive(in.getLong(), in.get(17) != 0);
        case 'w' -> logical(in.position(25));
        default -> throw malformed();
      };
    } catch (BufferUnderflowException | IndexOutOfBoundsException | IllegalArgumentException _) {
      throw malformed();
    }
  }

  static SqlException malformed() {
    return new SqlException(
        SqlState.PROTOCOL_VIOLATION, "the publisher has sent an invalid message");
  }

  private static @Nullable Event logical(ByteBuffer in) {
    char kind = (char) in.get();
    return switch (kind) {
      case 'B' -> new Begin(in.getLong());
      case 'C' -> new Commit(in.getLong(in.position() + 9));
      case 'R' -> relation(in);
      case 'I', 'U', 'D' -> {
        int relation = in.getInt();
        List<@Nullable Object> first = tuple(in);
        yield new Change(kind, relation, first, in.hasRemaining() ? tuple(in) : first);
      }
      case 'T' -> {
        int count = in.getInt();
        Truncate truncate = new Truncate(new ArrayList<>(), (in.get() & 2) != 0);
        for (int i = 0; i < count; i++) {
          truncate.relations.add(in.getInt());
        }
        yield truncate;
      }
      case 'Y', 'O' -> null;
      default -> throw malformed();
    };
  }

  private static Relation relation(ByteBuffer in) {
    Relation relation =
        new Relation(
            in.getInt(),
            new Name(string(in), string(in), -1),
            new ArrayList<>(),
            new ArrayList<>(),
            in.get() == 'f');
    for (int count = in.getShort(); count > 0; count--) {
      boolean key = (in.get() & 1) != 0;
      relation.columns.add(string(in));
      if (key) {
        relation.key.add(relation.columns.getLast());
      }
      in.getLong(); // The local column's type decides how a value is read.
    }
    return relation;
  }

  private static List<@Nullable Object> tuple(ByteBuffer in) {
    if ("NKO".indexOf(in.get()) < 0) {
      throw malformed();
    }
    List<@Nullable Object> values = new ArrayList<>();
    for (int count = in.getShort(); count > 0; count--) {
      switch (in.get()) {
        case 'n' -> values.add(null);
        case 'u' -> values.add(UNCHANGED);
        case 't' -> values.add(text(in, in.getInt()));
        default -> throw malformed();
      }
    }
    return values;
  }

  private static String string(ByteBuffer in) {
    int length = 0;
    while (in.get(in.position() + length) != 0) {
      length++;
    }
    String text = text(in, length);
    in.get();
    return text;
  }

  private static String text(ByteBuffer in, int length) {
    String text = new String(in.array(), in.arrayOffset() + in.position(), length, UTF_8);
    in.position(in.position() + length);
    return text;
  }
}
