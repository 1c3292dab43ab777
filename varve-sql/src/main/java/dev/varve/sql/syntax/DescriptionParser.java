package dev.varve.sql.syntax;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;

/// Reads `UPDATE` and `DELETE` on `pg_description`. They change the catalog, as `COMMENT ON` does.
final class DescriptionParser {
  private static final String TABLE = "pg_description";

  private static final List<String> COLUMNS =
      List.of("classoid", "objoid", "objsubid", "description");

  private DescriptionParser() {}

  static boolean isNext(Tokens in) {
    int at = in.at("update") ? 1 : in.at("delete") ? 2 : 0;
    return at > 0
        && (in.peek(at).is(TABLE) || (in.peek(at).is("pg_catalog") && in.peek(at + 2).is(TABLE)));
  }

  static CatalogCommand parse(Tokens in) {
    boolean updates = in.next().is("update");
    if (!updates) {
      in.expect("from");
    }
    Name table = in.tableName();
    String alias =
        in.accept("as") || (in.atName() && !in.at("set")) ? Names.quote(in.name().text()) : "";
    List<String> values = new ArrayList<>(COLUMNS);
    if (updates) {
      in.expect("set");
      do {
        Name column = in.name();
        if (!COLUMNS.contains(column.text())) {
          throw new SqlException(
                  SqlState.UNDEFINED_COLUMN,
                  "column "
                      + Names.quote(column.text())
                      + " of relation "
                      + Names.quote(TABLE)
                      + " does not exist")
              .at(column.position());
        }
        in.expect("=");
        values.set(COLUMNS.indexOf(column.text()), expression(in));
      } while (in.accept(","));
    } else {
      values.set(3, "NULL");
    }
    String condition = in.accept("where") ? expression(in) : "true";
    return new CatalogCommand.ChangeComments(
        updates ? "UPDATE" : "DELETE",
        table,
        """
        SELECT classoid::int8, objoid::int8, objsubid::int8, (%s)::oid::int8, (%s)::oid::int8, (%s)::int8, (%s)::text
        FROM pg_catalog.pg_description %s WHERE %s
        """
            .formatted(
                values.get(0), values.get(1), values.get(2), values.get(3), alias, condition));
  }

  private static String expression(Tokens in) {
    return in.source(new ExprParser(in, new QueryParser(in))::expression).text();
  }
}
