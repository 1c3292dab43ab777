package dev.varve.sync.protocol;

import static java.util.stream.Collectors.joining;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.RowIdentity;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.term.TermClasses;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.SeriesTimes;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// A device's table as its base needs to know it. It holds names and no SQL, so a device cannot
/// make the base run anything.
///
/// @param key the positions of the [RowIdentity#columns]
public record Shape(
    String device,
    String schema,
    String table,
    RowIdentity identity,
    List<Field> fields,
    List<Integer> key) {
  /// The columns that the base adds.
  public static final String DEVICE = "device";

  public static final String SYNC_ID = "sync_id";

  /// Starts the name of a field for which the base's table has no column left.
  public static final String UNPLACED = "\u0001";

  static final int NAME_MAX = 63;
  public static final int INDEXES_MAX = 64;
  private static final int PARTS_MAX = 32;
  private static final List<RowIdentity> IDENTITIES =
      List.of(RowIdentity.KEY, RowIdentity.SERIAL, RowIdentity.ROW, RowIdentity.SERIES);

  /// A column, with the declaration of a built-in type.
  public record Field(String name, String type) {}

  /// A column of an index, with its operator class or the empty string.
  record Part(int position, boolean descending, String operatorClass) {
    private String definition(List<Field> fields) {
      return SqlNames.name(fields.get(position).name)
          + (operatorClass.isEmpty() ? "" : " " + SqlNames.name(operatorClass))
          + (descending ? " DESC" : "");
    }
  }

  /// An index on plain columns.
  public record Lookup(String name, String method, List<Part> parts, List<Option> options) {
    public boolean existsOn(Table table, List<Field> fields) {
      List<Integer> columns =
          parts.stream().map(part -> table.columnIndex(fields.get(part.position).name)).toList();
      return table.indexes().stream()
          .anyMatch(index -> index.method().equals(method) && index.columns().equals(columns));
    }

    /// Returns the `CREATE INDEX` statement.
    public String definition(Schema existing, String schema, String table, List<Field> fields) {
      // Queries name text and vector indexes, so an index keeps its name if that is free.
      boolean free = existing.findOccupant(false, new Name(schema, name, -1)) == null;
      String with =
          options.stream()
              .map(option -> SqlNames.name(option.name) + " = " + SqlNames.literal(option.value))
              .collect(joining(", "));
      return "CREATE INDEX %s ON %s.%s USING %s (%s)%s"
          .formatted(
              free ? SqlNames.name(name) : "",
              SqlNames.name(schema),
              SqlNames.name(table),
              SqlNames.name(method),
              parts.stream().map(part -> part.definition(fields)).collect(joining(", ")),
              with.isEmpty() ? "" : " WITH (" + with + ")");
    }
  }

  /// A storage parameter of an index.
  record Option(String name, String value) {}

  public Shape {
    requireDeviceName(device);
    Set<String> names = new HashSet<>();
    for (Field field : fields) {
      requireFreeName(table, field.name);
      if (!names.add(field.name)) {
        throw Bytes.invalid("a column is listed twice");
      }
    }
    boolean fits =
        switch (identity) {
          case KEY -> !key.isEmpty();
          case SERIAL, SERIES -> key.size() == 1;
          case ROW -> key.isEmpty();
        };
    if (!fits || key.stream().anyMatch(position -> position >= fields.size())) {
      throw Bytes.invalid("the key does not fit the table");
    }
  }

  public static void requireSendable(Table table) {
    sentFields(table).forEach(field -> requireFreeName(table.name(), field.name()));
  }

  private static void requireFreeName(String table, String column) {
    if (column.equals(DEVICE) || column.equals(SYNC_ID)) {
      throw new SqlException(
          SqlState.DUPLICATE_COLUMN,
          "table %s has a column %s, which the base adds itself; rename the column"
              .formatted(Names.quote(table), Names.quote(column)));
    }
  }

  public static void requireDeviceName(String name) {
    if (name.isBlank()
        || name.length() > NAME_MAX
        || name.chars().anyMatch(Character::isISOControl)) {
      throw new SqlException(
          SqlState.INVALID_NAME,
          "a device's name has 1 to " + NAME_MAX + " characters and no control characters");
    }
  }

  public static Shape of(String device, String schema, Table table) {
    return new Shape(
        device,
        schema,
        table.name(),
        RowIdentity.of(table),
        sentFields(table),
        RowIdentity.columns(table));
  }

  /// A payload chooses the names in a time series, so those that the base adds are escaped.
  private static List<Field> sentFields(Table table) {
    List<Field> fields = new ArrayList<>();
    for (Field field : fields(table)) {
      String name = field.name;
      boolean escaped = table.series() != null && (name.equals(DEVICE) || name.equals(SYNC_ID));
      while (escaped && table.columnIndex(name) >= 0) {
        name += "_";
      }
      fields.add(new Field(name, field.type));
    }
    return fields;
  }

  public Shape withNames(List<String> names) {
    if (names.size() != fields.size()) {
      throw Bytes.invalid("the base has answered for other columns");
    }
    return new Shape(
        device,
        schema,
        table,
        identity,
        IntStream.range(0, names.size())
            .mapToObj(i -> new Field(names.get(i), fields.get(i).type))
            .toList(),
        key);
  }

  /// Returns whether the base has a column for a field.
  public boolean isPlaced(int field) {
    return key.contains(field) || !fields.get(field).name.startsWith(UNPLACED);
  }

  static List<Field> fields(Table table) {
    return table.columns().stream()
        .map(column -> new Field(column.name(), sent(column.type()).toString()))
        .toList();
  }

  /// Returns the type that the base gets. A domain has its base type, and a type that depends on
  /// the device's catalog becomes text.
  public static SqlType sent(SqlType declared) {
    SqlType type = declared.base();
    return UserTypes.anyPart(
            type,
            part ->
                UserTypes.id(part) != 0
                    || part.definition() instanceof CollatedType
                    || part.definition() instanceof ObjectIdType)
        ? SqlType.TEXT
        : type;
  }

  /// Returns the indexes that the base gets too. They enforce nothing there.
  static List<Lookup> lookups(Table table) {
    return table.readableIndexes().stream()
        .filter(index -> !index.primary() && index.columns().size() <= PARTS_MAX)
        .filter(index -> index.isOrdered() || hasBuiltInTypes(table, index))
        .filter(index -> index.isOrdered() || !TermClasses.hasScalars(table, index))
        .filter(
            index -> table.series() == null || !index.columns().equals(List.of(table.timeColumn())))
        .limit(INDEXES_MAX)
        .map(index ->
            lookup(withoutExtensions(table, index).asDeclared(), index.declaredOptions(table)))
        .toList();
  }

  private static boolean hasBuiltInTypes(Table table, Index index) {
    return index.columns().stream()
        .map(position -> table.columns().get(position).type())
        .allMatch(type -> !type.isArray() || sent(type).isArray());
  }

  /// The base may lack `btree_gist`, and a `btree` serves the same queries.
  private static Index withoutExtensions(Table table, Index index) {
    return TermClasses.hasScalars(table, index)
        ? index.withShape(index.shape().using(null, Map.of()))
        : index;
  }

  private static Lookup lookup(Index index, Map<String, String> options) {
    Map<Integer, String> classes = index.shape().classes();
    return new Lookup(
        index.name(),
        index.method(),
        IntStream.range(0, index.columns().size())
            .mapToObj(i ->
                new Part(
                    index.columns().get(i), index.descending().get(i), classes.getOrDefault(i, "")))
            .toList(),
        new TreeMap<>(options)
            .entrySet().stream().map(each -> new Option(each.getKey(), each.getValue())).toList());
  }

  /// Returns the table's name in the base's grants and status.
  public String name() {
    return name(schema, table);
  }

  public static String name(String schema, String table) {
    return (schema.equals("public") ? "" : Parser.quote(schema) + ".") + Parser.quote(table);
  }

  /// Returns the time of a time series' row, in [ticks][SeriesTimes].
  public long time(Outbox.Change change) {
    Object time = change.row()[key.getFirst()];
    if (!(time instanceof Instant
        || time instanceof LocalDateTime
        || time instanceof LocalDate
        || time instanceof Long)) {
      throw Bytes.invalid("the key of a time series is no time");
    }
    return SeriesTimes.ticks(time);
  }

  public boolean hasSyncId() {
    return identity != RowIdentity.KEY;
  }

  public void write(Bytes.Out out) {
    out.text(device).text(schema).text(table).number(IDENTITIES.indexOf(identity));
    out.list(fields, field -> out.text(field.name).text(field.type))
        .list(key, position -> out.number(position));
  }

  public static Shape read(Bytes.In in) {
    return new Shape(
        in.text(),
        in.text(),
        in.text(),
        IDENTITIES.get(in.count(IDENTITIES.size() - 1)),
        in.list(Table.COLUMNS_MAX, () -> new Field(in.text(), in.text())),
        in.list(Table.COLUMNS_MAX, () -> in.count(Table.COLUMNS_MAX)));
  }

  public static void write(Bytes.Out out, Lookup lookup) {
    out.text(lookup.name)
        .text(lookup.method)
        .list(
            lookup.parts,
            part ->
                out.number(part.position).number(part.descending ? 1 : 0).text(part.operatorClass))
        .list(lookup.options, option -> out.text(option.name).text(option.value));
  }

  public static Lookup readLookup(Bytes.In in, int columns) {
    return new Lookup(
        in.text(),
        in.text(),
        in.list(PARTS_MAX, () -> new Part(in.count(columns - 1), in.count(1) == 1, in.text())),
        in.list(PARTS_MAX, () -> new Option(in.text(), in.text())));
  }

  /// Resolves a field's type, which must be built in.
  public static SqlType type(Schema schema, Field field) {
    SqlType type = schema.type(Parser.parseType(field.type()));
    if (sent(type).domain() != type.domain() || !sent(type).equals(type)) {
      throw Bytes.invalid("column " + Names.quote(field.name()) + " has no built-in type");
    }
    return type;
  }
}
