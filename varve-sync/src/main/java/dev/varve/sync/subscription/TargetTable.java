package dev.varve.sync.subscription;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Distribution;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Privilege;
import dev.varve.sql.catalog.RowSecurity;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Command;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.Cancellation;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.write.TableWriter;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Applies the changes of a published table to one version of the local table of its name.
final class TargetTable {
  final Table table;
  private final Event.Relation relation;

  /// The positions of the columns that take values, and of those that find a row.
  private final List<Integer> assigned;

  private final List<Integer> key;

  /// The position in a message of each column, or -1.
  private final int[] sources;

  private final boolean unique;

  TargetTable(Table table, Event.Relation relation) {
    this.table = table;
    this.relation = relation;
    assigned = assignable(table, relation.columns()).stream().map(table::columnIndex).toList();
    sources =
        table.columns().stream()
            .mapToInt(column -> relation.columns().indexOf(column.name()))
            .toArray();
    List<Integer> identity =
        relation.key().stream()
            .map(table::columnIndex)
            .filter(column -> !table.columns().get(column).isVirtual())
            .toList();
    Index primary = table.immediatePrimaryKey();
    boolean covered = primary != null && identity.containsAll(primary.columns());
    key = primary != null && covered ? primary.columns() : identity;
    unique = covered || !relation.full();
  }

  /// Returns the published columns that a table does not generate itself, or throws if it lacks
  /// one.
  static List<String> assignable(Table table, List<String> published) {
    for (String column : published) {
      if (table.columnIndex(column) < 0) {
        throw new SqlException(
            SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
            "table "
                + Names.quote(table.name())
                + " lacks the replicated column "
                + Names.quote(column));
      }
    }
    return published.stream()
        .filter(each -> table.columns().get(table.columnIndex(each)).generatedSql() == null)
        .toList();
  }

  /// Returns false if the row of an update or deletion is missing. As in PostgreSQL, only row
  /// triggers fire.
  boolean apply(StatementContext context, Event.Change change) {
    authorize(context, change.action());
    TableWriter writer = TableWriter.of(context, table);
    Optional.ofNullable(writer.triggers())
        .ifPresent(triggers -> triggers.beginBelow(changed(change)));
    if (change.action() == 'I') {
      @Nullable Object[] row = new Object[sources.length];
      Arrays.fill(row, TableWriter.DEFAULT);
      if (writer.admits(fill(context, row, change.row(), assigned))) {
        writer.insert(row);
      }
      return true;
    }
    RowFinder.Found found = new RowFinder(context, table, key, identity(context, change)).find();
    if (found != null) {
      var _ =
          change.action() == 'D'
              ? writer.delete(found.key())
              : writer.update(
                  found.key(), fill(context, found.row(), change.row(), changed(change)));
    }
    return found != null;
  }

  private void authorize(StatementContext context, char action) {
    Entry entry = context.schema().entry(table.id());
    Privilege needed =
        action == 'I' ? Privilege.INSERT : action == 'U' ? Privilege.UPDATE : Privilege.DELETE;
    if (!context.rights().allows(entry, needed)
        || new RowSecurity(context.rights()).restricts(entry)) {
      throw new SqlException(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "user "
              + Names.quote(context.caller().user())
              + " cannot replicate into table "
              + Names.quote(table.name())
              + ": that needs "
              + needed
              + ", without row-level security");
    }
  }

  /// Returns whether only a distributed plan can find the row of a change.
  boolean needsPlan(Event.Change change) {
    return change.action() != 'I'
        && Distribution.of(table) != null
        && !Distribution.isReference(table);
  }

  /// Like [#apply], for a change that [#needsPlan].
  boolean applyOnShards(Session session, Event.Change change) {
    String name = Quoting.table(relation.name());
    if (!unique) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "the distributed table "
              + name
              + " needs a primary key to receive updates and deletions");
    }
    @Nullable Object[] old = identity(session.settings(), change);
    List<Integer> set = new ArrayList<>(change.action() == 'D' ? List.of() : changed(change));
    @Nullable Object[] row = fill(session.settings(), old.clone(), change.row(), set);
    // No statement may assign to a column that is always an identity, so it must be unchanged.
    List<Integer> fixed =
        set.stream()
            .filter(i -> table.columns().get(i).generation() == Column.Generation.ALWAYS)
            .toList();
    set.removeAll(fixed);
    List<@Nullable Object> values = new ArrayList<>();
    List<SqlType> types = new ArrayList<>();
    BiFunction<@Nullable Object[], List<Integer>, List<String>> equal =
        (from, columns) -> {
          List<String> terms = new ArrayList<>();
          for (int i : columns) {
            values.add(from[i]);
            types.add(table.columns().get(i).type().base().unconstrained());
            terms.add(Quoting.name(table.columns().get(i).name()) + " = $" + values.size());
          }
          return terms;
        };
    String where = " WHERE " + String.join(" AND ", equal.apply(old, key));
    String same = fixed.isEmpty() ? "true" : String.join(" AND ", equal.apply(row, fixed));
    Command command =
        session.prepare(
            change.action() == 'D'
                ? "DELETE FROM " + name + where + " RETURNING true"
                : set.isEmpty()
                    ? "SELECT " + same + " FROM " + name + where
                    : "UPDATE "
                        + name
                        + " SET "
                        + String.join(", ", equal.apply(row, set))
                        + where
                        + " RETURNING "
                        + same);
    try (SqlResult result =
        command.withTypes(
            types, () -> session.execute(command, values.toArray(), new Cancellation(0), null))) {
      @Nullable Object[] found = result.next();
      if (found != null && !Objects.equals(found[0], true)) {
        throw new SqlException(
            SqlState.GENERATED_ALWAYS,
            "the publisher has changed an identity column of "
                + name
                + "; make it GENERATED BY DEFAULT here");
      }
      return found != null;
    }
  }

  private List<Integer> changed(Event.Change change) {
    return change.row().contains(Event.UNCHANGED)
        ? assigned.stream().filter(i -> change.row().get(sources[i]) != Event.UNCHANGED).toList()
        : assigned;
  }

  private @Nullable Object[] identity(TypeContext context, Event.Change change) {
    if (key.isEmpty() && !relation.full()) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          "the published table " + Quoting.table(relation.name()) + " has no replica identity");
    }
    return fill(context, new Object[sources.length], change.old(), key);
  }

  /// Converts values as their columns store them, so that a rounded key finds its row.
  private @Nullable Object[] fill(
      TypeContext context,
      @Nullable Object[] row,
      List<@Nullable Object> sent,
      List<Integer> columns) {
    for (int i : columns) {
      Object value = sent.get(sources[i]);
      if (value == Event.UNCHANGED) {
        throw Event.malformed();
      }
      SqlType type = table.columns().get(i).type().base();
      row[i] =
          value instanceof String text
              ? Casts.assign(Casts.parse(text, type.unconstrained(), context), type, context)
              : null;
    }
    return row;
  }
}
