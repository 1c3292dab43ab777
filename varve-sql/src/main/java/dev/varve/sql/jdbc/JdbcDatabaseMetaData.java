package dev.varve.sql.jdbc;

import static dev.varve.sql.jdbc.MetaRows.like;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Domain;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.ForeignKey;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Namespace;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.TableSql;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.plan.ResultColumn;
import dev.varve.sql.session.Command;
import dev.varve.sql.syntax.Identifiers;
import dev.varve.sql.type.SqlType;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Describes the schema that a connection sees. Catalog arguments are ignored, as there is only
/// one.
final class JdbcDatabaseMetaData extends RoutineMetaData {
  private static final String TABLE = "TABLE_CAT TABLE_SCHEM TABLE_NAME ";
  private static final String ROW_COLUMNS =
      "#SCOPE COLUMN_NAME #DATA_TYPE TYPE_NAME #COLUMN_SIZE #BUFFER_LENGTH #DECIMAL_DIGITS"
          + " #PSEUDO_COLUMN";

  private static final List<String> TABLE_TYPES =
      List.of(
          "MATERIALIZED VIEW",
          "SEQUENCE",
          "SYSTEM TABLE",
          "SYSTEM VIEW",
          "TABLE",
          "TEMPORARY TABLE",
          "TEMPORARY VIEW",
          "VIEW");

  /// A search finds the system's relations only if it names their schema or their type.
  private static final String SYSTEM_SCHEMAS = "pg\\\\?_catalog|information\\\\?_schema";

  private static final String SYSTEM_RELATIONS =
      """
      SELECT nspname, relname, CASE relkind WHEN 'r' THEN 'SYSTEM TABLE' ELSE 'SYSTEM VIEW' END
      FROM pg_catalog.pg_class JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
      WHERE nspname IN ('pg_catalog', 'information_schema') AND relkind IN ('r', 'v')
      """;

  /// A relation; one of the system has no entry.
  private record Relation(String schema, String name, String type, @Nullable Entry entry) {
    @Nullable String comment(@Nullable Column column) {
      return entry == null
          ? null
          : entry.comments().get(column == null ? Entry.SELF : Entry.part(column));
    }
  }

  JdbcDatabaseMetaData(JdbcConnection connection) {
    super(connection);
  }

  /// The empty pattern stands for the schemas that need not be named.
  private static boolean isIn(Schema schema, @Nullable String pattern, Entry entry) {
    return "".equals(pattern)
        ? schema.isOnPath(entry)
        : like(pattern, schema.namespace(entry).name());
  }

  private List<Relation> relations(
      @Nullable String schemaPattern, @Nullable String pattern, boolean system)
      throws SQLException {
    Schema schema = connection.open().schema();
    List<Relation> relations = new ArrayList<>();
    for (Entry entry : schema.entries()) {
      String type =
          (schema.isTemporary(entry) ? "TEMPORARY " : "")
              + entry.kind().noun().toUpperCase(Locale.ROOT);
      if (TABLE_TYPES.contains(type)
          && isIn(schema, schemaPattern, entry)
          && like(pattern, entry.name())) {
        relations.add(new Relation(schema.namespace(entry).name(), entry.name(), type, entry));
      }
    }
    if (system || (schemaPattern != null && schemaPattern.matches(SYSTEM_SCHEMAS))) {
      for (List<@Nullable Object> row : connection.query(SYSTEM_RELATIONS)) {
        Relation found =
            new Relation(
                String.valueOf(row.get(0)),
                String.valueOf(row.get(1)),
                String.valueOf(row.get(2)),
                null);
        if (like(schemaPattern, found.schema()) && like(pattern, found.name())) {
          relations.add(found);
        }
      }
    }
    return relations;
  }

  private List<Column> columns(Relation relation) throws SQLException {
    if (relation.entry() != null) {
      return relation.type().equals("SEQUENCE")
          ? List.of()
          : relation.entry().definition().columns();
    }
    Command all = connection.parse("TABLE " + relation.schema() + "." + relation.name()).getFirst();
    List<Column> columns = new ArrayList<>();
    for (ResultColumn c :
        Errors.call(() -> connection.session.describe(all, List.of())).columns()) {
      columns.add(new Column(c.name(), c.type(), columns.size()));
    }
    return columns;
  }

  private List<Table> tables(@Nullable String schemaPattern, @Nullable String name)
      throws SQLException {
    Schema schema = connection.open().schema();
    return schema.tables().stream()
        .filter(t ->
            (name == null || t.name().equals(name))
                && isIn(schema, schemaPattern, schema.entry(t.id())))
        .toList();
  }

  private String schemaOf(Table table) throws SQLException {
    return connection.open().schema().schemaName(table);
  }

  private ResultSet empty(String header) {
    return new MetaRows(header).result(connection);
  }

  private static String yes(boolean value) {
    return value ? "YES" : "NO";
  }

  private static int rule(ForeignKey.Action action) {
    return switch (action) {
      case NO_ACTION -> importedKeyNoAction;
      case RESTRICT -> importedKeyRestrict;
      case CASCADE -> importedKeyCascade;
      case SET_NULL -> importedKeySetNull;
      case SET_DEFAULT -> importedKeySetDefault;
    };
  }

  private ResultSet foreignKeys(List<Table> parents, List<Table> children) throws SQLException {
    MetaRows rows =
        new MetaRows(
            "PKTABLE_CAT PKTABLE_SCHEM PKTABLE_NAME PKCOLUMN_NAME FKTABLE_CAT FKTABLE_SCHEM"
                + " FKTABLE_NAME FKCOLUMN_NAME #KEY_SEQ #UPDATE_RULE #DELETE_RULE FK_NAME PK_NAME"
                + " #DEFERRABILITY");
    for (Table parent : parents) {
      for (Schema.Reference reference : connection.open().schema().referencesTo(parent)) {
        Table child = reference.child();
        ForeignKey key = reference.key();
        Index index = parent.index(key.parentIndexId());
        for (int i = 0; i < key.columns().size() && children.contains(child); i++) {
          rows.add(
              connection.getCatalog(),
              schemaOf(parent),
              parent.name(),
              parent.columnNames(key.asDeclared(index.columns())).get(i),
              connection.getCatalog(),
              schemaOf(child),
              child.name(),
              child.columnNames(key.asDeclared(key.columns())).get(i),
              i + 1,
              rule(key.onUpdate()),
              rule(key.onDelete()),
              key.name(),
              index.name(),
              switch (key.deferral()) {
                case NOT_DEFERRABLE -> importedKeyNotDeferrable;
                case IMMEDIATE -> importedKeyInitiallyImmediate;
                case DEFERRED -> importedKeyInitiallyDeferred;
              });
        }
      }
    }
    return rows.result(connection, "PKTABLE_NAME", "FKTABLE_NAME");
  }

  /// One column of one index.
  private record Part(String schema, String table, Index index, int number, Column column) {}

  private List<Part> indexParts(String schema, String name, Predicate<Index> wanted)
      throws SQLException {
    List<Part> parts = new ArrayList<>();
    for (Table table : tables(schema, name)) {
      for (Index index : table.finishedIndexes().stream().filter(wanted).toList()) {
        List<String> names = TableSql.partNames(table, index);
        for (int i = 0; i < index.columns().size(); i++) {
          parts.add(
              new Part(
                  schemaOf(table),
                  table.name(),
                  index,
                  i + 1,
                  new Column(names.get(i), index.type(table, i), i)));
        }
      }
    }
    return parts;
  }

  @Override
  public Connection getConnection() {
    return connection.handle;
  }

  @Override
  public String getURL() {
    return connection.url;
  }

  @Override
  public boolean isReadOnly() throws SQLException {
    return connection.isReadOnly();
  }

  @Override
  public ResultSet getCatalogs() {
    return new MetaRows("TABLE_CAT").add(connection.getCatalog()).result(connection);
  }

  @Override
  public ResultSet getSchemas() throws SQLException {
    return getSchemas(connection.getCatalog(), "%");
  }

  @Override
  public ResultSet getSchemas(String catalog, String schema) throws SQLException {
    MetaRows rows = new MetaRows("TABLE_SCHEM TABLE_CATALOG");
    List<String> names = new ArrayList<>(List.of("information_schema", "pg_catalog"));
    connection.open().schema().all(Namespace.class).forEach(each -> names.add(each.name()));
    for (String name : names) {
      if ("".equals(schema) || like(schema, name)) {
        rows.add(name, connection.getCatalog());
      }
    }
    return rows.result(connection, "TABLE_SCHEM");
  }

  @Override
  public ResultSet getTableTypes() {
    MetaRows rows = new MetaRows("TABLE_TYPE");
    TABLE_TYPES.forEach(rows::add);
    return rows.result(connection);
  }

  @Override
  public ResultSet getTables(String catalog, String schema, String table, String @Nullable [] types)
      throws SQLException {
    MetaRows rows =
        new MetaRows(
            TABLE
                + "TABLE_TYPE REMARKS TYPE_CAT TYPE_SCHEM TYPE_NAME SELF_REFERENCING_COL_NAME"
                + " REF_GENERATION");
    boolean system =
        types != null && Arrays.stream(types).anyMatch(type -> type.startsWith("SYSTEM"));
    for (Relation r : relations(schema, table, system)) {
      // Programs that ask for every type expect tables and views, not the sequences of serial
      // columns.
      if (types == null ? !r.type().equals("SEQUENCE") : Arrays.asList(types).contains(r.type())) {
        rows.add(connection.getCatalog(), r.schema(), r.name(), r.type(), r.comment(null));
      }
    }
    return rows.result(connection, "TABLE_TYPE", "TABLE_SCHEM", "TABLE_NAME");
  }

  @Override
  public ResultSet getColumns(String catalog, String schema, String table, String column)
      throws SQLException {
    MetaRows rows =
        new MetaRows(
            TABLE
                + "COLUMN_NAME #DATA_TYPE TYPE_NAME #COLUMN_SIZE #BUFFER_LENGTH #DECIMAL_DIGITS"
                + " #NUM_PREC_RADIX #NULLABLE REMARKS COLUMN_DEF #SQL_DATA_TYPE #SQL_DATETIME_SUB"
                + " #CHAR_OCTET_LENGTH #ORDINAL_POSITION IS_NULLABLE SCOPE_CATALOG SCOPE_SCHEMA"
                + " SCOPE_TABLE #SOURCE_DATA_TYPE IS_AUTOINCREMENT IS_GENERATEDCOLUMN");
    for (Relation r : relations(schema, table, false)) {
      List<Column> columns = columns(r);
      for (int i = 0; i < columns.size(); i++) {
        Column c = columns.get(i);
        if (like(column, c.name())) {
          rows.add(
              connection.getCatalog(),
              r.schema(),
              r.name(),
              c.name(),
              JdbcTypes.code(c.type()),
              c.type().name(),
              JdbcTypes.precision(c.type()),
              null,
              JdbcTypes.scale(c.type()),
              10,
              isRequired(c) ? columnNoNulls : columnNullable,
              r.comment(c),
              c.defaultSql(),
              null,
              null,
              null,
              i + 1,
              yes(!isRequired(c)),
              null,
              null,
              null,
              null,
              yes(JdbcTypes.isAutoIncrement(c)),
              yes(c.generatedSql() != null));
        }
      }
    }
    return rows.result(connection, "TABLE_SCHEM", "TABLE_NAME");
  }

  @Override
  public ResultSet getPrimaryKeys(String catalog, String schema, String table) throws SQLException {
    MetaRows rows = new MetaRows(TABLE + "COLUMN_NAME #KEY_SEQ PK_NAME");
    for (Part p : indexParts(schema, table, index -> index.origin() == Index.Origin.PRIMARY_KEY)) {
      rows.add(
          connection.getCatalog(),
          p.schema(),
          p.table(),
          p.column().name(),
          p.number(),
          p.index().name());
    }
    return rows.result(connection, "COLUMN_NAME");
  }

  @Override
  public ResultSet getBestRowIdentifier(
      String catalog, String schema, String table, int scope, boolean nullable)
      throws SQLException {
    MetaRows rows = new MetaRows(ROW_COLUMNS);
    for (Part p : indexParts(schema, table, index -> index.origin() == Index.Origin.PRIMARY_KEY)) {
      SqlType type = p.column().type();
      rows.add(
          bestRowSession,
          p.column().name(),
          JdbcTypes.code(type),
          type.name(),
          JdbcTypes.precision(type),
          null,
          JdbcTypes.scale(type),
          bestRowNotPseudo);
    }
    return rows.result(connection);
  }

  @Override
  public ResultSet getIndexInfo(
      String catalog, String schema, String table, boolean unique, boolean approximate)
      throws SQLException {
    MetaRows rows =
        new MetaRows(
            TABLE
                + "?NON_UNIQUE INDEX_QUALIFIER INDEX_NAME #TYPE #ORDINAL_POSITION COLUMN_NAME"
                + " ASC_OR_DESC #CARDINALITY #PAGES FILTER_CONDITION");
    for (Part p : indexParts(schema, table, index -> index.unique() || !unique)) {
      Index index = p.index();
      String direction = index.descending().get(p.number() - 1) ? "D" : "A";
      rows.add(
          connection.getCatalog(),
          p.schema(),
          p.table(),
          !index.unique(),
          null,
          index.name(),
          index.primary() ? tableIndexClustered : tableIndexOther,
          p.number(),
          p.column().name(),
          index.isOrdered() ? direction : null,
          null,
          null,
          index.shape().predicate() == null
              ? null
              : Identifiers.parenthesize(index.shape().predicate()));
    }
    return rows.result(connection, "NON_UNIQUE", "TYPE", "INDEX_NAME");
  }

  @Override
  public ResultSet getImportedKeys(String catalog, String schema, String table)
      throws SQLException {
    return foreignKeys(tables(null, null), tables(schema, table));
  }

  @Override
  public ResultSet getExportedKeys(String catalog, String schema, String table)
      throws SQLException {
    return foreignKeys(tables(schema, table), tables(null, null));
  }

  @Override
  public ResultSet getCrossReference(
      String parentCatalog,
      String parentSchema,
      String parent,
      String catalog,
      String schema,
      String table)
      throws SQLException {
    return foreignKeys(tables(parentSchema, parent), tables(schema, table));
  }

  @Override
  public ResultSet getTypeInfo() {
    MetaRows rows =
        new MetaRows(
            "TYPE_NAME #DATA_TYPE #PRECISION LITERAL_PREFIX LITERAL_SUFFIX CREATE_PARAMS #NULLABLE"
                + " ?CASE_SENSITIVE #SEARCHABLE ?UNSIGNED_ATTRIBUTE ?FIXED_PREC_SCALE"
                + " ?AUTO_INCREMENT LOCAL_TYPE_NAME #MINIMUM_SCALE #MAXIMUM_SCALE #SQL_DATA_TYPE"
                + " #SQL_DATETIME_SUB #NUM_PREC_RADIX");
    for (SqlType type : dev.varve.sql.type.Types.all()) {
      SqlType.Kind kind = type.kind();
      String quote = type.isNumeric() ? null : "'";
      rows.add(
          type.name(),
          JdbcTypes.code(type),
          JdbcTypes.precision(type),
          quote,
          quote,
          null,
          typeNullable,
          kind == SqlType.Kind.TEXT,
          typeSearchable,
          false,
          false,
          type.isInteger(),
          null,
          0,
          kind == SqlType.Kind.DECIMAL ? SqlType.DIGITS_MAX : 0,
          null,
          null,
          10);
    }
    return rows.result(connection, "DATA_TYPE");
  }

  @Override
  public ResultSet getAttributes(
      String catalog, String schemaPattern, String typeNamePattern, String attributeNamePattern)
      throws SQLException {
    throw Errors.unsupported("getAttributes");
  }

  @Override
  public ResultSet getVersionColumns(String catalog, String schema, String table) {
    return empty(ROW_COLUMNS);
  }

  @Override
  public ResultSet getUDTs(
      String catalog, String schemaPattern, String typeNamePattern, int @Nullable [] types)
      throws SQLException {
    MetaRows rows =
        new MetaRows("TYPE_CAT TYPE_SCHEM TYPE_NAME CLASS_NAME #DATA_TYPE REMARKS #BASE_TYPE");
    Schema schema = connection.open().schema();
    for (Entry entry : schema.entries()) {
      Domain domain = entry.definition() instanceof Domain d ? d : null;
      int code = domain != null ? java.sql.Types.DISTINCT : java.sql.Types.STRUCT;
      if ((domain != null || entry.kind() == EntryKind.COMPOSITE)
          && isIn(schema, schemaPattern, entry)
          && like(typeNamePattern, entry.name())
          && (types == null || Arrays.stream(types).anyMatch(each -> each == code))) {
        rows.add(
            connection.getCatalog(),
            schema.namespace(entry).name(),
            entry.name(),
            null,
            code,
            entry.comments().get(Entry.SELF),
            domain == null ? null : JdbcTypes.code(domain.base()));
      }
    }
    return rows.result(connection, "DATA_TYPE", "TYPE_SCHEM", "TYPE_NAME");
  }

  @Override
  public ResultSet getSuperTypes(String catalog, String schemaPattern, String typeNamePattern) {
    return empty("TYPE_CAT TYPE_SCHEM TYPE_NAME SUPERTYPE_CAT SUPERTYPE_SCHEM SUPERTYPE_NAME");
  }

  @Override
  public ResultSet getSuperTables(String catalog, String schemaPattern, String tableNamePattern) {
    return empty(TABLE + "SUPERTABLE_NAME");
  }

  @Override
  public ResultSet getClientInfoProperties() {
    return empty("NAME #MAX_LEN DEFAULT_VALUE DESCRIPTION");
  }

  @Override
  public ResultSet getPseudoColumns(
      String catalog, String schemaPattern, String tableNamePattern, String columnNamePattern) {
    return empty(
        TABLE
            + "COLUMN_NAME #DATA_TYPE #COLUMN_SIZE #DECIMAL_DIGITS #NUM_PREC_RADIX COLUMN_USAGE"
            + " REMARKS #CHAR_OCTET_LENGTH IS_NULLABLE");
  }

  private boolean isRequired(Column column) throws SQLException {
    return column.notNull()
        || (column.type().domain() != null
            && connection.open().schema().entry(UserTypes.id(column.type())).definition()
                instanceof Domain domain
            && domain.notNull() != null);
  }
}
