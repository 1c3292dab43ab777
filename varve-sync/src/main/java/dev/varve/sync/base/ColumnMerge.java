package dev.varve.sync.base;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.ingest.FieldTypes;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Shape;
import dev.varve.sync.tables.Statements;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Matches the columns of a device's recording with the base's by the fields that they store. Their
/// names depend on which field came first, and so can differ between devices.
final class ColumnMerge {
  private static final int CHANNELS_MAX = 1 << 16;

  private final Statements statements;
  private final Shape shape;
  private final Map<Integer, RecordedField> fields;
  private final List<SqlType> types;
  private final @Nullable String[] names;
  private final Set<String> taken = new HashSet<>(Set.of(Shape.DEVICE, Shape.SYNC_ID));

  /// Reads the recorded fields with which a greeting ends.
  ColumnMerge(Statements statements, Shape shape, Bytes.In in) {
    this.statements = statements;
    this.shape = shape;
    names = new String[shape.fields().size()];
    fields = new TreeMap<>();
    for (int left = in.count(shape.identity() == RowIdentity.SERIES ? names.length : 0);
        left > 0;
        left--) {
      Map<String, String> channels = new TreeMap<>();
      fields.put(in.count(names.length - 1), new RecordedField(in.text(), in.text(), channels));
      // The id is computed here, so no device can define another's channel.
      for (String text :
          in.list(CHANNELS_MAX, () -> in.text(4 * RecordedField.CHANNEL_CHARS_MAX))) {
        var _ = Channel.parse(text);
        channels.put(Channel.Stored.of(text).key(), text);
      }
    }
    types =
        statements.as(
            null,
            () ->
                shape.fields().stream()
                    .map(field -> Shape.type(statements.schema(), field))
                    .toList());
  }

  /// Returns the shape with the base's names.
  ///
  /// @param known whether the device has synced with this table before
  Shape resolve(@Nullable Table table, boolean known) {
    if (table == null || fields.isEmpty()) {
      return shape;
    }
    shape.key().forEach(i -> assign(i, shape.fields().get(i).name()));
    Map<String, List<Column>> byPath = new HashMap<>();
    for (Column column : table.columns()) {
      RecordedField field = RecordedField.of(table, column);
      if (field != null) {
        byPath.computeIfAbsent(field.path(), _ -> new ArrayList<>()).add(column);
      }
    }
    // A device's columns only grow in number, so matching its numbers in order keeps their places.
    fields.forEach((i, field) ->
        byPath.getOrDefault(field.path(), List.of()).stream()
            .filter(column -> names[i] == null && isSameNumber(column, i))
            .findFirst()
            .ifPresent(column -> assign(i, column.name())));
    for (boolean exact : new boolean[] {true, false}) {
      fields.forEach((i, field) -> {
        for (Column column : byPath.getOrDefault(field.path(), List.of())) {
          RecordedField own = requireNonNull(RecordedField.of(table, column));
          boolean sameKind =
              exact
                  ? kind(own, column.type()).equals(kind(field, types.get(i)))
                  : own.kind().isEmpty() && column.type().isString() == types.get(i).isString();
          if (names[i] == null && sameKind && takes(column, i, known)) {
            assign(i, column.name());
          }
        }
      });
    }
    int width = table.columns().size();
    for (int i = 0; i < names.length; i++) {
      if (names[i] == null) {
        String name = byName(table, i, known);
        assign(
            i,
            table.columnIndex(name) >= 0 || width++ < Table.COLUMNS_MAX
                ? name
                : Shape.UNPLACED + name);
      }
    }
    return shape.withNames(Stream.of(names).map(Objects::requireNonNull).toList());
  }

  private static String kind(RecordedField field, SqlType type) {
    return field.kind().isEmpty() ? FieldTypes.kind(type) : field.kind();
  }

  private void assign(int position, String name) {
    names[position] = name;
    taken.add(name);
  }

  private boolean isSameNumber(Column column, int position) {
    return fields.containsKey(position)
        && types.get(position).isNumeric()
        && NumberColumns.isNumber(column)
        && !taken.contains(column.name());
  }

  private boolean takes(Column column, int position, boolean known) {
    SqlType sent = types.get(position);
    return !taken.contains(column.name())
        && column.generatedSql() == null
        && (Widening.holds(column.type().base(), sent)
            || BaseTable.widens(column, sent, known && !sent.isString()));
  }

  /// Returns the first name that is free, or that of a fitting column which stores no recorded
  /// field yet.
  private String byName(Table table, int position, boolean known) {
    String own = shape.fields().get(position).name();
    String name = own;
    for (int choice = 2; ; ) {
      int at = table.columnIndex(name);
      Column column = at < 0 ? null : table.columns().get(at);
      if (column == null
          ? !taken.contains(name)
          : (!fields.containsKey(position) || RecordedField.of(table, column) == null)
              && (takes(column, position, known) || isSameNumber(column, position))) {
        return name;
      }
      name =
          own
              + "_"
              + (name.equals(own) && column != null && !column.type().equals(types.get(position))
                  ? FieldTypes.kind(types.get(position))
                  : choice++);
    }
  }

  /// Makes the base's existing columns of numbers hold those of the device.
  void widen(BaseTable base) {
    fields.forEach((i, field) -> {
      Table table = base.require(statements.schema());
      int position = table.columnIndex(base.shape().fields().get(i).name());
      Column column = position < 0 ? null : table.columns().get(position);
      if (column != null && types.get(i).isNumeric() && NumberColumns.isNumber(column)) {
        new NumberColumns(base).widen(column, types.get(i));
        if (RecordedField.of(table, column) == null && table.series() != null) {
          statements.execute("ALTER TABLE " + base.sqlName() + " " + field.action(column.name()));
        }
      }
    });
  }

  /// Stores the fields and channels that the base's table lacks, once it has all columns.
  void record(BaseTable base) {
    if (!actions(base).isEmpty()) {
      statements.execute("LOCK TABLE " + base.sqlName());
      List<String> actions = actions(base);
      if (!actions.isEmpty()) {
        statements.execute("ALTER TABLE " + base.sqlName() + " " + String.join(", ", actions));
      }
    }
  }

  private List<String> actions(BaseTable base) {
    Table table = base.require(statements.schema());
    List<String> actions = new ArrayList<>();
    fields.forEach((i, field) -> {
      String name = base.shape().fields().get(i).name();
      if (name.startsWith(Shape.UNPLACED)) {
        return;
      }
      RecordedField own = RecordedField.of(table, table.columns().get(table.columnIndex(name)));
      if (own != null && !own.path().equals(field.path())) {
        throw new SqlException(
            SqlState.SERIALIZATION_FAILURE,
            "another device has just taken the column " + Names.quote(name));
      }
      Map<String, String> channels = new TreeMap<>(field.channels());
      if (own == null) {
        actions.add(field.action(name));
        return;
      }
      channels.keySet().removeAll(own.channels().keySet());
      // Rows arrive even if their channels do not fit. An export reports them.
      if (!channels.isEmpty() && own.canAdd(String.join("", channels.values()))) {
        actions.add(new RecordedField(own.path(), "", channels).action(name));
      }
    });
    return actions;
  }
}
