package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.SIDE_EFFECT;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.CounterSequence;
import dev.varve.sql.catalog.Definition;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgType;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Sequence;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.SequenceAccess;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `nextval` and the other functions on sequences. They take a name or an object identifier.
final class SequenceFunctions {
  private SequenceFunctions() {}

  static void addTo(Builtins table) {
    for (String type : List.of("text", "bigint")) {
      table.add(
          "nextval(%s) bigint".formatted(type),
          a -> access(a).next(find(a, Privilege.USAGE, Privilege.UPDATE).id()),
          VOLATILE,
          SIDE_EFFECT);
      table.add(
          "currval(%s) bigint".formatted(type),
          a -> current(a, find(a, Privilege.USAGE, Privilege.SELECT)),
          VOLATILE);
      table.add(
          "setval(%s, bigint, boolean?) bigint".formatted(type),
          SequenceFunctions::set,
          VOLATILE,
          SIDE_EFFECT);
      table.add(
          "pg_sequence_last_value(%s) bigint".formatted(type),
          SequenceFunctions::lastValue,
          VOLATILE);
      table.add(
          "pg_get_sequence_data(%s) bigint".formatted(type),
          TableFunction.rows(
                  "last_value bigint, is_called boolean",
                  a -> Collections.singletonList(data(a)).iterator())
              .estimating(_ -> 1),
          VOLATILE);
    }
    table.add(
        "pg_sequence_parameters(bigint) bigint",
        TableFunction.rows(
            "start_value bigint, minimum_value bigint, maximum_value bigint, increment bigint,"
                + " cycle_option boolean, cache_size bigint, data_type integer",
            a -> Collections.singletonList(parameters(a)).iterator()),
        STABLE);
    table.add("lastval() bigint", SequenceFunctions::last, VOLATILE);
    table.add("pg_get_serial_sequence(text, text) text", SequenceFunctions::serialSequence, STABLE);
  }

  private static SequenceAccess access(Arguments a) {
    return a.context().sequences();
  }

  private static Entry entry(Arguments a) {
    Schema schema = a.context().schema();
    Entry entry =
        a.get(0) instanceof Long oid
            ? schema.catalog().find(Oids.of(Oids.id(oid)) == oid ? Oids.id(oid) : 0)
            : schema.relation(Name.parse(a.text(0)));
    CounterSequence counter = entry == null ? counter(a) : null;
    if (counter != null) {
      throw new SqlException(
              SqlState.FEATURE_NOT_SUPPORTED,
              "only an INSERT takes values from the counter of "
                  + Names.quote(counter.entry().name()))
          .withHint("ALTER TABLE ... ALTER COLUMN ... RESTART WITH gives the column a sequence.");
    }
    if (entry == null || !schema.isVisible(entry)) {
      throw new SqlException(
          SqlState.UNDEFINED_TABLE, "relation with OID " + a.get(0) + " does not exist");
    }
    if (entry.kind() != EntryKind.SEQUENCE) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, Names.quote(entry.name()) + " is not a sequence");
    }
    return entry;
  }

  private static Entry find(Arguments a, Privilege... any) {
    return require(a, entry(a), any);
  }

  private static Entry require(Arguments a, Entry entry, Privilege... any) {
    if (!access(a).allows(entry.id(), any)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE, "permission denied for sequence " + entry.name());
    }
    return entry;
  }

  private static long current(Arguments a, Entry entry) {
    Long value = access(a).current(entry.id());
    if (value == null) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "currval of sequence "
              + Names.quote(entry.name())
              + " is not yet defined in this session");
    }
    return value;
  }

  private static Object last(Arguments a) {
    int id = access(a).lastUsed();
    Entry entry = a.context().schema().catalog().find(id);
    if (entry != null) {
      var _ = require(a, entry, Privilege.USAGE, Privilege.SELECT);
    }
    Long value = access(a).current(id);
    if (value == null || (entry == null && id != 0)) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE, "lastval is not yet defined in this session");
    }
    return value;
  }

  private static Object set(Arguments a) {
    boolean called = a.count() < 3 || (Boolean) a.get(2);
    CounterSequence counter = counter(a);
    if (counter != null) {
      access(a)
          .raiseCounter(
              require(a, counter.entry(), Privilege.UPDATE), a.integer(1) - (called ? 0 : 1));
      return a.integer(1);
    }
    access(a)
        .set(find(a, Privilege.UPDATE).id(), new SequenceAccess.Position(a.integer(1), called));
    return a.integer(1);
  }

  private static Object[] parameters(Arguments a) {
    Sequence s =
        (Sequence) find(a, Privilege.SELECT, Privilege.UPDATE, Privilege.USAGE).definition();
    return new Object[] {
      s.start(),
      s.min(),
      s.max(),
      s.increment(),
      s.cycle(),
      s.cache(),
      (long) PgType.of(s.type()).oid()
    };
  }

  private static @Nullable CounterSequence counter(Arguments a) {
    return a.get(0) instanceof Long oid
        ? CounterSequence.find(a.context().schema(), oid)
        : CounterSequence.find(a.context().schema(), Name.parse(a.text(0)));
  }

  /// Returns 0 before the first value, and null if the user may not read the table.
  private static @Nullable Long lastValue(Arguments a, CounterSequence counter) {
    return access(a).allows(counter.table().id(), Privilege.SELECT)
        ? access(a).counter(counter.entry())
        : null;
  }

  private static @Nullable Object lastValue(Arguments a) {
    CounterSequence counter = counter(a);
    if (counter == null) {
      return access(a).lastValue(entry(a).id());
    }
    Long last = lastValue(a, counter);
    return last == null || last == 0 ? null : last;
  }

  private static @Nullable Object[] data(Arguments a) {
    CounterSequence counter = counter(a);
    if (counter != null) {
      Long last = lastValue(a, counter);
      return last == null ? new Object[2] : new Object[] {Math.max(1, last), last > 0};
    }
    SequenceAccess.Position position = access(a).position(find(a, Privilege.SELECT).id());
    return new Object[] {position.last(), position.called()};
  }

  private static @Nullable Object serialSequence(Arguments a) {
    Schema schema = a.context().schema();
    Definition relation = schema.relation(Name.parse(a.text(0))).definition();
    int position = relation.columns().stream().map(Column::name).toList().indexOf(a.text(1));
    if (position < 0) {
      throw new SqlException(
          SqlState.UNDEFINED_COLUMN,
          "column "
              + Names.quote(a.text(1))
              + " of relation "
              + Names.quote(relation.name())
              + " does not exist");
    }
    Sequence sequence =
        relation instanceof Table table
            ? Sequence.ownedBy(schema, table, table.columns().get(position))
            : null;
    return sequence == null ? null : schema.qualifiedName(schema.entry(sequence.id()));
  }
}
