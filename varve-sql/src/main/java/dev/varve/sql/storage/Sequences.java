package dev.varve.sql.storage;

import dev.varve.sql.catalog.Caller;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Rights;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.SequenceAccess;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import org.jspecify.annotations.Nullable;

/// One statement's use of sequences.
public record Sequences(StatementContext context) implements SequenceAccess {
  /// Returns the transaction's own definition if it has changed it, and otherwise the latest.
  @SuppressWarnings("ReferenceEquality") // An unchanged entry keeps its instance.
  private Entry entry(int id) {
    context.transaction.leaveDeputy();
    Schema changed = context.transaction.changedSchema;
    Entry entry =
        changed != null && changed.catalog().find(id) != changed.catalog().base().find(id)
            ? changed.catalog().find(id)
            : context.transaction.store.schema().catalog().find(id);
    if (entry == null) {
      throw new SqlException(SqlState.UNDEFINED_TABLE, "the sequence was dropped");
    }
    return entry;
  }

  private Sequence sequence(int id) {
    return (Sequence) entry(id).definition();
  }

  private SequenceRecords records() {
    return new SequenceRecords(context.transaction.store);
  }

  private SessionSequences session() {
    return context.transaction.interrupts.sequences;
  }

  /// Returns a counter whose position the transaction's commit stores.
  private SequenceCounter change(Sequence sequence) {
    SequenceCounter counter = records().counter(sequence);
    if (!context.transaction.sequences.contains(counter)) {
      context.transaction.sequences = Lazy.add(context.transaction.sequences, counter);
    }
    return counter;
  }

  private void requireWritable(int id, String function) {
    if (context.transaction.isReadOnly() && !context.schema().isTemporary(entry(id))) {
      throw new SqlException(
          SqlState.READ_ONLY_SQL_TRANSACTION,
          "cannot execute " + function + "() in a read-only transaction");
    }
  }

  /// Throws unless the caller may take a column's default from its sequence. An identity column
  /// needs no privilege.
  @SuppressWarnings("ReferenceEquality")
  void requireUsable(Column column) {
    Caller caller = context.caller();
    if (column.isIdentity()
        || (context.writes().numbered == column && context.writes().numberedBy == caller)) {
      return;
    }
    int id = column.sequenceId();
    if (!allows(id, Privilege.USAGE, Privilege.UPDATE)) {
      throw new SqlException(
              SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for sequence " + entry(id).name())
          .withHint(
              "Its owner can GRANT USAGE ON SEQUENCE. An identity column needs no privilege.");
    }
    context.writes().numbered = column;
    context.writes().numberedBy = caller;
  }

  /// Advances a sequence for a row that the transaction writes.
  long nextForRow(int id) {
    Sequence sequence = sequence(id);
    long value = change(sequence).next(sequence);
    session().advanced(id, value);
    return value;
  }

  /// Makes a sequence that counts up by one continue after a value that a row was given.
  public void raise(int id, long value) {
    Sequence sequence = sequence(id);
    if (sequence.increment() == 1 && !sequence.cycle()) {
      change(sequence).raise(sequence, value);
    }
  }

  /// Makes a sequence's position durable, without the transaction's commit.
  void reserve(int id) {
    records().makeDurable(records().counter(sequence(id)), true);
  }

  /// Gives a new space its first position.
  public void start(Sequence sequence, long last, boolean called) {
    records().create(sequence);
    change(sequence).set(sequence, last, called);
  }

  @Override
  public long next(int id) {
    requireWritable(id, "nextval");
    Sequence sequence = sequence(id);
    SequenceCounter counter = change(sequence);
    long value = counter.next(sequence);
    records().makeDurable(counter, true);
    session().advanced(id, value);
    return value;
  }

  @Override
  public void set(int id, Position position) {
    requireWritable(id, "setval");
    Sequence sequence = sequence(id);
    if (position.last() < sequence.min() || position.last() > sequence.max()) {
      throw new SqlException(
          SqlState.NUMERIC_VALUE_OUT_OF_RANGE,
          "setval: value %d is out of bounds for sequence %s (%d..%d)"
              .formatted(
                  position.last(), Names.quote(sequence.name()), sequence.min(), sequence.max()));
    }
    SequenceCounter counter = change(sequence);
    counter.set(sequence, position.last(), position.called());
    records().makeDurable(counter, false);
    if (position.called()) {
      session().set(id, position.last());
    }
  }

  private SpaceState rows(Entry table) {
    return context.transaction.state(((Table) table.definition()).space());
  }

  @Override
  public long counter(Entry table) {
    return rows(table).lastAutoIncrement.get();
  }

  @Override
  public void raiseCounter(Entry table, long last) {
    requireWritable(table.id(), "setval");
    if (last < counter(table)) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "the counter of " + Names.quote(table.name()) + " cannot go back")
          .withHint("ALTER TABLE ... ALTER COLUMN ... RESTART WITH gives the column a sequence.");
    }
    rows(table).lastAutoIncrement.accumulateAndGet(last, Math::max);
    context.transaction.saveCounters(context.transaction.writes(rows(table)));
  }

  @Override
  public Position position(int id) {
    return records().counter(sequence(id)).position();
  }

  @Override
  public @Nullable Long current(int id) {
    return session().current(id);
  }

  @Override
  public int lastUsed() {
    return session().lastId();
  }

  @Override
  public boolean allows(int id, Privilege... any) {
    if (context.caller().isAdministrator()) {
      return true;
    }
    Rights rights = context.rights();
    for (Privilege privilege : any) {
      if (rights.allows(entry(id), privilege)) {
        return true;
      }
    }
    return false;
  }
}
