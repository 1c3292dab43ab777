package dev.varve.sql.wire;

import dev.varve.sql.function.SlotAccess;
import dev.varve.sql.session.Failures;
import dev.varve.sql.session.ReplicationSession;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.storage.changes.ChangeLog;
import dev.varve.sql.storage.changes.PgOutput;
import dev.varve.sql.storage.changes.Slot;
import dev.varve.sql.storage.changes.SlotReader;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/// Streams a slot's changes. The connection's thread sends, and a worker reads the client's
/// reports. An error ends the connection, because that worker holds its input.
final class ChangeSender {
  /// How often the slot is stored and the session is checked.
  private static final Duration TICK = Duration.ofMillis(250);

  private static final long KEEPALIVE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final Client client;
  private final ReplicationSession session;
  private final SlotReader reader;
  private final MessageWriter out;
  private final long timeoutNanos;
  private final Slot.Progress progress = new Slot.Progress();
  private final Thread sender = Thread.currentThread();
  private final AtomicBoolean replyWanted = new AtomicBoolean();
  private volatile long heardAt = System.nanoTime();
  private volatile boolean ended;
  private volatile @Nullable IOException failure;
  private long tickedAt = heardAt;
  private long askedAt = heardAt;
  private long announced;

  ChangeSender(Client client, ReplicationSession session, SlotReader reader, MessageWriter out) {
    this.client = client;
    this.session = session;
    this.reader = reader;
    this.out = out;
    timeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(client.settings().get(SettingTable.WAL_SENDER_TIMEOUT));
  }

  /// Returns when the client has ended the stream.
  void run(ClientInput input, MessageReader in, Executor workers) throws IOException {
    reader.slot.progress = progress;
    out.begin('W').int8(0).int16(0).end();
    out.flush();
    workers.execute(() -> listen(input, in));
    try {
      send(session.log());
    } catch (RuntimeException | OutOfMemoryError e) {
      throw new FatalException(
          client.isBroken() ? client.brokenReason() : Failures.translate(e), false);
    }
    if (failure != null) {
      throw failure;
    }
    out.begin('c').end();
  }

  private void send(ChangeLog log) throws IOException {
    long limit = log.position();
    while (!ended) {
      SlotAccess.Message message = reader.next(limit);
      progress.sent = reader.position();
      if (message != null) {
        out.begin('d')
            .int8('w')
            .reserve(24)
            .putLong(message.position())
            .putLong(message.position())
            .putLong(clock());
        out.bytes(message.data()).end();
        out.flushIfFull();
      } else {
        progress.caughtUp = true;
        if (announced < reader.position()) {
          keepalive(false);
        }
        out.flush();
        log.await(limit, TICK);
        limit = log.position();
      }
      attend();
    }
  }

  private void attend() throws IOException {
    if (replyWanted.getAndSet(false)) {
      keepalive(false);
    }
    long now = System.nanoTime();
    if (now - tickedAt < TICK.toNanos()) {
      return;
    }
    tickedAt = now;
    if (client.isBroken()) {
      throw client.brokenReason();
    }
    session.requirePrivilege();
    reader.save();
    if (now - askedAt
        > (timeoutNanos == 0 ? KEEPALIVE_NANOS : Math.min(KEEPALIVE_NANOS, timeoutNanos / 2))) {
      askedAt = now;
      keepalive(true);
    }
  }

  private void keepalive(boolean wantsReply) throws IOException {
    announced = reader.position();
    out.begin('d').int8('k').reserve(16).putLong(announced).putLong(clock());
    out.int8(wantsReply ? 1 : 0).end();
    out.flush();
  }

  private static long clock() {
    return System.currentTimeMillis() * 1000 - PgOutput.EPOCH_MICROS;
  }

  private void listen(ClientInput input, MessageReader in) {
    try {
      input.checkWith(this::checkTimeout);
      for (char type = in.next(); type != 'c'; type = in.next()) {
        heardAt = System.nanoTime();
        if (type == 'X') {
          throw new EOFException();
        }
        int kind = type == 'd' ? in.unsignedByte() : 0;
        if (kind == 'r') {
          report(ByteBuffer.wrap(in.array(), in.take(33), 33));
        } else if (kind != 'h') { // A standby's feedback only holds back PostgreSQL's vacuum.
          throw new FatalException(
              SqlState.PROTOCOL_VIOLATION, "unexpected message in a replication stream");
        }
      }
    } catch (IOException e) {
      failure = e;
    } catch (RuntimeException | OutOfMemoryError e) {
      failure = new FatalException(Failures.translate(e), false);
    } finally {
      input.checkWith(null);
      ended = true;
      LockSupport.unpark(sender);
    }
  }

  private void report(ByteBuffer status) {
    progress.written = status.getLong();
    progress.flushed = status.getLong();
    progress.applied = status.getLong();
    progress.replied = Instant.now().truncatedTo(ChronoUnit.MICROS);
    reader.confirm(progress.flushed);
    if (status.get(status.position() + Long.BYTES) != 0) {
      replyWanted.set(true);
      LockSupport.unpark(sender);
    }
  }

  /// Terminating the session also frees a sender that is blocked in a write.
  private void checkTimeout() {
    if (timeoutNanos > 0 && System.nanoTime() - heardAt > timeoutNanos) {
      SqlException reason =
          new SqlException(
              SqlState.CONNECTION_FAILURE, "the client has not reported within wal_sender_timeout");
      client.activity().terminate(reason);
      throw reason;
    }
  }
}
