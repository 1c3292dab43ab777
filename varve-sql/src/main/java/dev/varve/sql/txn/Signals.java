package dev.varve.sql.txn;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.syntax.Parser;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A transaction's `LISTEN`, `UNLISTEN` and `NOTIFY`, which take effect when it commits.
///
/// @threads the session's
public final class Signals {
  private static final int CHANNEL_BYTES_MAX = Parser.MAX_NAME_LENGTH;
  private static final int PAYLOAD_BYTES_MAX = 7999;

  /// The start or end of listening; a null channel stands for all.
  record Change(@Nullable String channel, boolean listen, int statement) {}

  final List<Change> changes = new ArrayList<>();

  /// Each message once, with the statement that first sent it.
  final LinkedHashMap<Notification, Integer> sent = new LinkedHashMap<>();

  private final Transaction transaction;
  private final long bytesMax;
  private long bytes;

  Signals(Transaction transaction, long bytesMax) {
    this.transaction = transaction;
    this.bytesMax = bytesMax;
  }

  /// Starts or stops listening to a channel, or with null stops listening to all.
  public void listen(@Nullable String channel, boolean listen) {
    transaction.charge(512);
    changes.add(new Change(channel, listen, transaction.statement));
  }

  /// Sends a message, unless the transaction has sent an equal one.
  public void send(String channel, String payload) {
    if (channel.isEmpty() || channel.length() > CHANNEL_BYTES_MAX) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "a channel's name must have 1 to " + CHANNEL_BYTES_MAX + " characters");
    }
    if (payload.length() > PAYLOAD_BYTES_MAX
        || payload.getBytes(UTF_8).length > PAYLOAD_BYTES_MAX) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE,
          "payload string too long; the limit is " + PAYLOAD_BYTES_MAX + " bytes");
    }
    Notification message = new Notification(channel, payload, transaction.session.activity().pid());
    if (!sent.containsKey(message)) {
      if (bytes + message.bytes() > bytesMax) {
        throw new SqlException(
            SqlState.PROGRAM_LIMIT_EXCEEDED,
            "too many notifications in one transaction; the limit is "
                + bytesMax
                + " bytes, a sixteenth of the store's memory");
      }
      transaction.charge(message.bytes());
      bytes += message.bytes();
      sent.put(message, transaction.statement);
    }
  }

  /// Returns whether a commit would have no effect.
  public boolean isEmpty() {
    return changes.isEmpty() && sent.isEmpty();
  }

  /// Undoes the statements after one.
  public void undoAfter(int statement) {
    changes.removeIf(change -> change.statement > statement);
    while (!sent.isEmpty() && sent.lastEntry().getValue() > statement) {
      bytes -= sent.pollLastEntry().getKey().bytes();
    }
  }
}
