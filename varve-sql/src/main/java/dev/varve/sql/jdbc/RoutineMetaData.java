package dev.varve.sql.jdbc;

import static dev.varve.sql.jdbc.MetaRows.like;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.PgType;
import dev.varve.sql.type.SqlType;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Describes functions, procedures and privileges, by querying the system catalog.
abstract class RoutineMetaData extends DialectMetaData {
  /// Selects routines by kind, schema and name. The empty schema stands for the search path.
  private static final String ROUTINES =
      """
      WITH routine AS (
        SELECT p.*, nspname, proname || '_' || p.oid AS specific
        FROM pg_catalog.pg_proc p JOIN pg_catalog.pg_namespace n ON n.oid = pronamespace
        WHERE prokind::text = $1 AND proname LIKE coalesce($3::text, '%')
          AND CASE $2::text WHEN '' THEN nspname = ANY (current_schemas(true))
            ELSE nspname LIKE coalesce($2::text, '%') END)
      """;

  private static final String LIST =
      ROUTINES
          + """
          SELECT nspname::text, proname::text, obj_description(oid, 'pg_proc'), proretset, specific
          FROM routine ORDER BY 1, 2, oid
          """;

  /// A result has the mode `r` and the position 0, unless output parameters describe it.
  private static final String PARAMETERS =
      ROUTINES
          + """
          , parameter AS (
            SELECT nspname, proname, specific, 'returnValue' AS name, 'r' AS mode,
              prorettype AS type, 0 AS position
            FROM routine
            WHERE prokind <> 'p' AND NOT coalesce(proargmodes::text[] && '{o,b,t}', false)
            UNION ALL
            SELECT nspname, proname, specific, coalesce(nullif(proargnames[i], ''), '$' || i),
              coalesce(proargmodes[i]::text, 'i'), coalesce(proallargtypes[i], proargtypes[i - 1]), i
            FROM routine, generate_series(1, coalesce(cardinality(proallargtypes), pronargs)) i)
          SELECT nspname::text, proname::text, name, mode, position, specific,
            type::bigint, typname::text, typtype::text, typcategory::text
          FROM parameter LEFT JOIN pg_catalog.pg_type t ON t.oid = type
          ORDER BY 1, 2, specific, position
          """;

  private static final String PARAMETER_COLUMNS =
      " COLUMN_NAME #COLUMN_TYPE #DATA_TYPE TYPE_NAME #PRECISION #LENGTH #SCALE #RADIX #NULLABLE"
          + " REMARKS ";

  private static final String GRANT = "GRANTOR GRANTEE PRIVILEGE IS_GRANTABLE";

  RoutineMetaData(JdbcConnection connection) {
    super(connection);
  }

  private record Parameter(
      String schema,
      String routine,
      String name,
      String mode,
      long position,
      String specific,
      int code,
      String typeName) {}

  private static String text(List<@Nullable Object> row, int column) {
    return String.valueOf(row.get(column));
  }

  private List<Parameter> parameters(
      String kind, @Nullable String schema, @Nullable String routine, @Nullable String name)
      throws SQLException {
    return connection.query(PARAMETERS, kind, schema, routine).stream()
        .map(this::parameter)
        .filter(parameter -> like(name, parameter.name()))
        .toList();
  }

  private Parameter parameter(List<@Nullable Object> row) {
    PgType builtIn = PgType.find((Long) requireNonNull(row.get(6)));
    SqlType type = builtIn == null ? null : builtIn.type();

    return new Parameter(
        text(row, 0),
        text(row, 1),
        text(row, 2),
        text(row, 3),
        (Long) requireNonNull(row.get(4)),
        text(row, 5),
        type != null ? JdbcTypes.code(type) : code(text(row, 8), text(row, 9)),
        type != null ? type.name() : text(row, 7));
  }

  /// Returns the code of a type that the user defined.
  private static int code(String kind, String category) {
    return switch (kind) {
      case "c" -> Types.STRUCT;
      case "d" -> Types.DISTINCT;
      case "e" -> Types.VARCHAR;
      default -> category.equals("A") ? Types.ARRAY : Types.OTHER;
    };
  }

  @Override
  public ResultSet getFunctions(String catalog, String schema, String pattern) throws SQLException {
    MetaRows rows =
        new MetaRows(
            "FUNCTION_CAT FUNCTION_SCHEM FUNCTION_NAME REMARKS #FUNCTION_TYPE SPECIFIC_NAME");
    for (List<@Nullable Object> row : connection.query(LIST, "f", schema, pattern)) {
      int type = Boolean.TRUE.equals(row.get(3)) ? functionReturnsTable : functionNoTable;
      rows.add(connection.getCatalog(), row.get(0), row.get(1), row.get(2), type, row.get(4));
    }
    return rows.result(connection);
  }

  @Override
  public ResultSet getProcedures(String catalog, String schema, String pattern)
      throws SQLException {
    MetaRows rows =
        new MetaRows(
            "PROCEDURE_CAT PROCEDURE_SCHEM PROCEDURE_NAME RESERVED1 RESERVED2 RESERVED3 REMARKS"
                + " #PROCEDURE_TYPE SPECIFIC_NAME");
    for (List<@Nullable Object> row : connection.query(LIST, "p", schema, pattern)) {
      rows.add(
          connection.getCatalog(),
          row.get(0),
          row.get(1),
          null,
          null,
          null,
          row.get(2),
          procedureNoResult,
          row.get(4));
    }
    return rows.result(connection);
  }

  @Override
  public ResultSet getFunctionColumns(String catalog, String schema, String function, String name)
      throws SQLException {
    MetaRows rows =
        new MetaRows(
            "FUNCTION_CAT FUNCTION_SCHEM FUNCTION_NAME"
                + PARAMETER_COLUMNS
                + "#CHAR_OCTET_LENGTH #ORDINAL_POSITION IS_NULLABLE SPECIFIC_NAME");
    for (Parameter p : parameters("f", schema, function, name)) {
      int mode =
          switch (p.mode()) {
            case "r" -> functionReturn;
            case "o" -> functionColumnOut;
            case "b" -> functionColumnInOut;
            case "t" -> functionColumnResult;
            default -> functionColumnIn;
          };
      add(rows, p, mode);
    }
    return rows.result(connection);
  }

  /// A name that no procedure has may be a function's, since `{call}` also runs those.
  @Override
  public ResultSet getProcedureColumns(String catalog, String schema, String procedure, String name)
      throws SQLException {
    MetaRows rows =
        new MetaRows(
            "PROCEDURE_CAT PROCEDURE_SCHEM PROCEDURE_NAME"
                + PARAMETER_COLUMNS
                + "COLUMN_DEF #SQL_DATA_TYPE #SQL_DATETIME_SUB #CHAR_OCTET_LENGTH"
                + " #ORDINAL_POSITION IS_NULLABLE SPECIFIC_NAME");
    String kind = connection.query(LIST, "p", schema, procedure).isEmpty() ? "f" : "p";
    for (Parameter p : parameters(kind, schema, procedure, name)) {
      int mode =
          switch (p.mode()) {
            case "r" -> procedureColumnReturn;
            case "o" -> procedureColumnOut;
            case "b" -> procedureColumnInOut;
            case "t" -> procedureColumnResult;
            default -> procedureColumnIn;
          };
      add(rows, p, mode);
    }
    return rows.result(connection);
  }

  private void add(MetaRows rows, Parameter p, int mode) {
    rows.add(
            connection.getCatalog(),
            p.schema(),
            p.routine(),
            p.name(),
            mode,
            p.code(),
            p.typeName())
        .set("NULLABLE", procedureNullableUnknown)
        .set("ORDINAL_POSITION", p.position())
        .set("IS_NULLABLE", "")
        .set("SPECIFIC_NAME", p.specific());
  }

  private ResultSet privileges(String columns, String sql, @Nullable Object... parameters)
      throws SQLException {
    MetaRows rows = new MetaRows("TABLE_CAT TABLE_SCHEM TABLE_NAME " + columns);
    connection.query(sql, parameters).forEach(row -> rows.add(row.toArray()));
    return rows.result(connection);
  }

  @Override
  public ResultSet getTablePrivileges(String catalog, String schema, String table)
      throws SQLException {
    return privileges(
        GRANT,
        """
        SELECT table_catalog::text, table_schema::text, table_name::text, grantor::text,
          grantee::text, privilege_type::text, is_grantable::text
        FROM information_schema.table_privileges
        WHERE table_schema LIKE coalesce(nullif(?::text, ''), '%')
          AND table_name LIKE coalesce(?::text, '%')
        ORDER BY 2, 3, 6, 5
        """,
        schema,
        table);
  }

  @Override
  public ResultSet getColumnPrivileges(String catalog, String schema, String table, String column)
      throws SQLException {
    return privileges(
        "COLUMN_NAME " + GRANT,
        """
        SELECT table_catalog::text, table_schema::text, table_name::text, column_name::text,
          grantor::text, grantee::text, privilege_type::text, is_grantable::text
        FROM information_schema.column_privileges
        WHERE table_schema = coalesce(nullif(?::text, ''), table_schema)
          AND table_name = coalesce(?::text, table_name) AND column_name LIKE coalesce(?::text, '%')
        ORDER BY 4, 7, 6
        """,
        schema,
        table,
        column);
  }
}
