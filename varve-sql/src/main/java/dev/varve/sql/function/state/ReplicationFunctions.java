package dev.varve.sql.function.state;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.function.ScalarFunction.Trait.STABLE;
import static dev.varve.sql.function.ScalarFunction.Trait.TRANSACTIONAL;
import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Oids;
import dev.varve.sql.catalog.PgRelation;
import dev.varve.sql.catalog.Publication;
import dev.varve.sql.catalog.Publications;
import dev.varve.sql.catalog.ReplicaIdentity;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.SlotAccess;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.NumberListType;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The functions of publications and replication slots.
final class ReplicationFunctions {
  private ReplicationFunctions() {}

  static void addTo(Builtins table) {
    table.add(
        "pg_current_wal_lsn pg_current_wal_flush_lsn pg_current_wal_insert_lsn() pg_lsn",
        a -> new Lsn(slots(a).position()),
        VOLATILE);
    table.add(
        "pg_create_logical_replication_slot(text, text, boolean?, boolean?, boolean?) text",
        TableFunction.rows("slot_name name, lsn pg_lsn", ReplicationFunctions::create),
        VOLATILE,
        TRANSACTIONAL);
    table.add(
        "pg_drop_replication_slot(text) void", ReplicationFunctions::drop, VOLATILE, TRANSACTIONAL);
    table.add(
        "pg_replication_slot_advance(text, pg_lsn) text",
        TableFunction.rows(
            "slot_name name, end_lsn pg_lsn",
            a -> row(a, slots(a).advance(a.text(0), Lsn.parse(a.get(1).toString())))),
        VOLATILE,
        TRANSACTIONAL);
    for (String type : List.of("text", "bytea")) {
      boolean binary = type.equals("bytea");
      for (String verb : List.of("get", "peek")) {
        table.add(
            "pg_logical_slot_%s%s_changes(text, pg_lsn, integer, text?) text"
                .formatted(verb, binary ? "_binary" : ""),
            TableFunction.rows(
                "lsn pg_lsn, xid xid, data " + type, a -> changes(a, binary, verb.equals("get"))),
            VOLATILE,
            TRANSACTIONAL,
            VARIADIC,
            ACCEPTS_NULL);
      }
      table.add(
          "pg_logical_emit_message(boolean, text, " + type + ", boolean?) pg_lsn",
          ReplicationFunctions::emit,
          VOLATILE,
          TRANSACTIONAL);
    }
    table.add(
        "pg_get_publication_tables(text) text",
        TableFunction.rows(
            "pubid oid, relid oid, attrs int2vector, qual pg_node_tree",
            ReplicationFunctions::tables),
        STABLE,
        VARIADIC);
    table.add(
        "pg_get_replica_identity_index(regclass) regclass",
        ReplicationFunctions::identityIndex,
        STABLE);
    table.add(
        "pg_relation_is_publishable(regclass) boolean",
        ReplicationFunctions::isPublishable,
        STABLE);
  }

  private static SlotAccess slots(Arguments a) {
    return a.context().session().slots();
  }

  private static boolean flag(Arguments a, int index) {
    return index < a.count() && (Boolean) a.get(index);
  }

  private static Iterator<?> row(Arguments a, long position) {
    return List.<Object[]>of(new Object[] {a.text(0), new Lsn(position)}).iterator();
  }

  private static Iterator<?> create(Arguments a) {
    if (flag(a, 3)) {
      throw new SqlException(
          SqlState.FEATURE_NOT_SUPPORTED, "the option two_phase is not supported");
    }
    return row(a, slots(a).create(a.text(0), a.text(1), flag(a, 2), flag(a, 4)));
  }

  private static Object drop(Arguments a) {
    slots(a).drop(a.text(0));
    return "";
  }

  private static Object emit(Arguments a) {
    slots(a)
        .emit(
            flag(a, 0),
            a.text(1),
            a.get(2) instanceof byte[] bytes ? bytes : a.text(2).getBytes(UTF_8));
    return new Lsn(slots(a).position());
  }

  private static Iterator<?> changes(Arguments a, boolean binary, boolean consumes) {
    if (a.values()[0] == null || Arrays.asList(a.values()).lastIndexOf(null) > 2) {
      throw new SqlException(
          SqlState.NULL_VALUE_NOT_ALLOWED, "the slot's name and options must not be null");
    }
    if (a.count() % 2 == 0) {
      throw Builtins.invalid("options must be pairs of a name and a value");
    }
    Map<String, String> options = new HashMap<>();
    for (int i = 3; i < a.count(); i += 2) {
      options.put(a.text(i), a.text(i + 1));
    }
    long last = a.values()[1] instanceof Lsn given ? Lsn.parse(given.toString()) : 0;
    long count = a.values()[2] instanceof Long number ? number : 0;
    Iterator<SlotAccess.Message> messages =
        slots(a)
            .read(
                new SlotAccess.Request(
                    a.text(0),
                    last == 0 ? Long.MAX_VALUE : last,
                    count == 0 ? Long.MAX_VALUE : count,
                    options,
                    binary,
                    consumes));
    return new Iterator<Object[]>() {
      @Override
      public boolean hasNext() {
        return messages.hasNext();
      }

      @Override
      public Object[] next() {
        SlotAccess.Message next = messages.next();
        return new Object[] {
          new Lsn(next.position()),
          next.transaction(),
          binary ? next.data() : new String(next.data(), UTF_8)
        };
      }
    };
  }

  private static Iterator<?> tables(Arguments a) {
    Schema schema = a.context().schema();
    List<Publication> named =
        Builtins.present(a)
            .map(
                name ->
                    Publication.named(schema.catalog(), schema.path().database(), (String) name))
            .toList();
    NumberListType numbers = (NumberListType) Builtins.type("int2vector").definition();
    return Publications.of(schema.catalog()).tables(named).stream()
        .map(
            each ->
                new @Nullable Object[] {
                  Oids.of(each.publication().id()),
                  Oids.of(each.table().id()),
                  numbers.of(each.columns().stream().map(column -> column.slot() + 1L).toArray()),
                  each.member() == null ? null : each.member().filterTree()
                })
        .iterator();
  }

  private static @Nullable Entry table(Arguments a) {
    long oid = ((ObjectId) a.get(0)).oid();
    return Oids.owners(a.context().schema(), oid).stream()
        .filter(entry -> entry.definition() instanceof Table && Oids.of(entry) == oid)
        .findAny()
        .orElse(null);
  }

  private static @Nullable Object identityIndex(Arguments a) {
    Entry table = table(a);
    Index index = table == null ? null : ReplicaIdentity.of(table).index();
    return index == null
        ? null
        : new ObjectId((ObjectIdType) a.resultType().definition(), Oids.of(index), null);
  }

  private static @Nullable Object isPublishable(Arguments a) {
    if (PgRelation.find(a.context().schema(), ((ObjectId) a.get(0)).oid()) == null) {
      return null;
    }
    Entry table = table(a);
    return table != null && Publications.of(a.context().schema().catalog()).isPublishable(table);
  }
}
