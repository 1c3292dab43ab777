package dev.varve.sql.catalog;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Lsn;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.NumberListType;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.SqlType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The declaration of a table or view of `pg_catalog` or `information_schema`. The declarations are
/// resources of this package, which are read when a statement first names such a relation.
///
/// @threads safe
public final class SystemTable {
  /// How the rows with one value in a column are found without reading all entries.
  public enum Key {
    NONE,
    /// The value is the oid or the name of an entry or of one of its parts, and only that entry
    /// yields such rows.
    OWN,
    /// As [#OWN], but the entries that depend on that one yield such rows too.
    REFERENCE,
    /// The value leads to no entry, so the table is indexed by it when first needed.
    INDEXED
  }

  /// The name of the column that each table, but no view, has after its declared ones.
  public static final String TABLE_OID = "tableoid";

  private static final long FIRST_VIEW = 12_000;
  private static final long FIRST_ROW_TYPE = 10_000;

  private static final class Declared {
    static final Map<String, SystemTable> BY_NAME = new LinkedHashMap<>();
    static final Map<Long, SystemTable> BY_OID = new HashMap<>();

    static {
      for (Namespace namespace : Namespace.SYSTEM) {
        for (String paragraph : read(namespace.name() + ".txt").split("\n\n", -1)) {
          if (!paragraph.startsWith("#")) {
            SystemTable table = new SystemTable(namespace, paragraph, FIRST_VIEW + BY_OID.size());
            BY_NAME.put(namespace.name() + "." + table.name, table);
            BY_OID.put(table.oid, table);
          }
        }
      }
    }

    private static String read(String resource) {
      try (InputStream in = requireNonNull(SystemTable.class.getResourceAsStream(resource))) {
        return new String(in.readAllBytes(), UTF_8).replace("\r", "");
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private record Layout(
      Table table, List<Key> keys, BitSet indexed, List<@Nullable Object> defaults, int shown) {}

  private final Namespace namespace;
  private final String name;
  private final long oid;
  private final long rowType;
  private final boolean view;
  private final String columnText;
  private final @Nullable String query;
  private volatile @Nullable Layout layout;

  private SystemTable(Namespace namespace, String paragraph, long viewOid) {
    int columns = paragraph.indexOf('\n');
    int select = paragraph.indexOf("\nAS ");
    String[] header = paragraph.substring(0, columns).split(" ", -1);
    this.namespace = namespace;
    name = header[1];
    view = header[0].equals("view");
    oid = view ? viewOid : Long.parseLong(header[2]);
    rowType = FIRST_ROW_TYPE + 2 * (viewOid - FIRST_VIEW);
    columnText = paragraph.substring(columns, select < 0 ? paragraph.length() : select).strip();
    query = select < 0 ? null : paragraph.substring(select + "\nAS ".length()).strip();
  }

  /// Returns all system tables and views.
  public static Collection<SystemTable> all() {
    return Collections.unmodifiableCollection(Declared.BY_NAME.values());
  }

  /// Returns the relation with this name in a system schema, or null.
  public static @Nullable SystemTable find(Namespace namespace, String name) {
    // Every name on the search path is tried here first.
    return namespace.equals(Namespace.PG_CATALOG) && !name.startsWith("pg_")
        ? null
        : Declared.BY_NAME.get(namespace.name() + "." + name);
  }

  /// Returns the relation with this identifier, or null.
  public static @Nullable SystemTable find(long oid) {
    return oid < Oids.FIRST ? Declared.BY_OID.get(oid) : null;
  }

  /// Returns a relation of `pg_catalog`, or one whose name includes its schema.
  public static SystemTable named(String name) {
    return requireNonNull(
        Declared.BY_NAME.get(name.contains(".") ? name : "pg_catalog." + name), name);
  }

  /// Returns the declaration of a [virtual][Table#isVirtual] table.
  public static SystemTable of(Table table) {
    return named(table.name());
  }

  /// Returns the schema.
  public Namespace namespace() {
    return namespace;
  }

  /// Returns the name without the schema.
  public String name() {
    return name;
  }

  /// Returns the object identifier, which for a table is PostgreSQL's.
  public long oid() {
    return oid;
  }

  /// Returns the identifier of the row type. The next one is its array's. Neither is ever stored.
  public long rowType() {
    return rowType;
  }

  /// Returns the relation whose row type, or array of that, has this identifier; or null.
  public static @Nullable SystemTable ofRowType(long oid) {
    return oid < FIRST_ROW_TYPE || oid >= FIRST_VIEW
        ? null
        : all().stream().filter(table -> table.rowType == oid - oid % 2).findAny().orElse(null);
  }

  /// Returns whether PostgreSQL has this relation as a view.
  public boolean isView() {
    return view;
  }

  /// Returns the query of a view that is defined in SQL, or null. Its results are matched to the
  /// declared columns by name, and the other columns are null.
  public @Nullable String query() {
    return query;
  }

  /// Returns the relation as statements read it. Its name includes the schema.
  public Table table() {
    return layout().table;
  }

  /// Returns the columns of `*`. The others follow them: those that only older versions of
  /// PostgreSQL have, and [#TABLE_OID].
  public List<Column> columns() {
    return table().columns().subList(0, layout().shown);
  }

  /// Returns how rows are found by the column at a position.
  public Key key(int column) {
    return column < 0 ? Key.NONE : layout().keys.get(column);
  }

  /// Returns how the rows with one value in a column are found. A key that can be 0 leads to no
  /// entry then.
  public Key key(int column, Object value) {
    return value.equals(0L) && layout().indexed.get(column) ? Key.INDEXED : key(column);
  }

  /// Returns a new row that has each column's default.
  public @Nullable Object[] newRow() {
    return layout().defaults.toArray();
  }

  private Layout layout() {
    Layout known = layout;
    if (known == null) {
      layout = known = parse();
    }
    return known;
  }

  private Layout parse() {
    List<Column> columns = new ArrayList<>();
    List<Key> keys = new ArrayList<>();
    BitSet indexed = new BitSet();
    List<@Nullable Object> defaults = new ArrayList<>();
    String all = view ? columnText : columnText + " " + TABLE_OID + ":oid~=" + oid;
    int shown = 0;
    for (String column : all.split("\\s+", -1)) {
      String[] parts = column.split("[:=]", -1);
      SqlType type = type(parts[1].replaceAll("[?*^+~]", ""));
      shown += parts[1].contains("~") ? 0 : 1;
      boolean notNull = !view && !parts[1].contains("?");
      columns.add(new Column(parts[0], type, columns.size()).withNotNull(notNull));
      indexed.set(keys.size(), parts[1].contains("+"));
      keys.add(
          parts[1].contains("*")
              ? Key.OWN
              : parts[1].contains("^")
                  ? Key.REFERENCE
                  : parts[1].contains("+") ? Key.INDEXED : Key.NONE);
      defaults.add(parts.length > 2 ? Casts.convert(parts[2], type) : notNull ? zero(type) : null);
    }
    Table table =
        new Table(
            0,
            namespace.name() + "." + name,
            new Space(0, TableEngine.RBTREE),
            columns,
            columns.size(),
            List.of(),
            List.of(),
            List.of());
    return new Layout(table, keys, indexed, defaults, shown);
  }

  private static SqlType type(String name) {
    return name.equals("char")
        ? NameType.BYTE
        : name.equals("_char") ? NameType.BYTE.array() : SqlType.named(name, List.of());
  }

  private static @Nullable Object zero(SqlType type) {
    if (type.isArray()) {
      return Casts.convert(type.definition() instanceof NumberListType ? "" : "{}", type);
    }
    if (type.isNumeric() || type.kind() == SqlType.Kind.BOOLEAN || ObjectIdType.isIn(type)) {
      return Casts.convert("0", type);
    }
    return type.isDateTime() || type.equals(Lsn.TYPE) ? null : Casts.convert("", type);
  }
}
