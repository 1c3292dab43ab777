package dev.varve.sql.storage.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Isolation;
import dev.varve.sql.function.SlotAccess;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.storage.SqlTransaction;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// Runs a statement's calls of the functions of replication slots.
record SlotCalls(ChangeLog log, StatementContext context) implements SlotAccess {
  private Interrupts session() {
    return context.transaction().session();
  }

  @Override
  public long position() {
    long end = log.position();
    return end == 0 ? context.store().lastSequence() : end;
  }

  @Override
  public long create(String name, String plugin, boolean temporary, boolean failover) {
    Slots.Start start = log.slots.create(session(), name, plugin, temporary, failover);
    start.view().release();
    return start.position();
  }

  @Override
  public void drop(String name) {
    log.slots.drop(session(), name, false);
  }

  @Override
  public long advance(String name, long position) {
    Slot slot = log.slots.acquire(session(), name);
    try {
      if (position < slot.confirmed) {
        throw new SqlException(
            position == 0
                ? SqlState.INVALID_PARAMETER_VALUE
                : SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "cannot advance replication slot to %s, minimum is %s"
                .formatted(Lsn.text(position), Lsn.text(slot.confirmed)));
      }
      confirm(slot, Math.min(position, log.position()));
      return slot.confirmed;
    } finally {
      log.slots.release(slot);
    }
  }

  private void confirm(Slot slot, long position) {
    log.slots.confirm(slot, position);
    log.slots.save();
    log.sync();
  }

  @Override
  public Iterator<Message> read(Request request) {
    SlotReader reader = new SlotReader(log, session(), request.slot(), 0, request.options(), false);
    context.cleanups().add(reader::close);
    if (!request.binary() && reader.slot.plugin.equals(PgOutput.NAME)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED,
          "the output of pgoutput is binary; use the functions for binary changes");
    }
    long limit = Math.min(request.lastPosition(), log.position());
    AtomicLong count = new AtomicLong();
    Supplier<Optional<Message>> next =
        () -> {
          boolean enough =
              count.getAndIncrement() >= request.messages() && reader.isBetweenTransactions();
          Message message = enough ? null : reader.next(limit);
          if (message == null) {
            if (request.consumes()) {
              confirm(reader.slot, reader.position());
            }
            reader.close();
          }
          return Optional.ofNullable(message);
        };
    return Stream.iterate(next.get(), Optional::isPresent, _ -> next.get())
        .map(Optional::orElseThrow)
        .iterator();
  }

  @Override
  public void emit(boolean transactional, String prefix, byte[] content) {
    context.transaction().requireWritable();
    if (transactional) {
      emit(context.transaction(), true, prefix, content);
      return;
    }
    try (SqlTransaction own = log.store.begin(Isolation.READ_COMMITTED, false, new Interrupts())) {
      emit(own, false, prefix, content);
      own.commit();
    }
  }

  private void emit(
      SqlTransaction transaction, boolean transactional, String prefix, byte[] content) {
    // Like a change of rows, this makes a new slot wait for the transaction.
    var _ = transaction.writes(log.store.catalog());
    transaction.changesRows = true;
    int database = session().activity().database();
    if (log.slots.exist(database)) {
      ChangeBuffer.of(transaction, database)
          .number('M')
          .number(transactional ? 1 : 0)
          .value(prefix.getBytes(UTF_8))
          .value(content);
    }
  }
}
