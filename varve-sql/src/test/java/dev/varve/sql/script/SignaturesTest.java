package dev.varve.sql.script;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.type.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares `signatures.txt` with PostgreSQL's catalog, or with `-Dvarve.rewrite=true` updates it.
///
/// A line `type NAME CATEGORY TARGET:CONTEXT...` has a type's casts; `*` marks the preferred type
/// of a category. A line `call NAME EXTENSION(TYPE,...)...` has the signatures of an operator, or
/// of a function that Varve has. `?` marks a parameter with a default, and `...` one that repeats.
@Tag("acceptance")
class SignaturesTest {
  private static final Path FILE =
      Path.of("src/main/resources/dev/varve/sql/plan/typing/signatures.txt");

  /// Their types are Varve's own features, with further conversions.
  private static final Set<String> UNCHECKED = Set.of("postgis", "timescaledb", "vector");

  private static final String LINES =
"""
WITH type AS (
  SELECT t.oid, t.typcategory::text || repeat('*', t.typispreferred::int) AS category,
    t.typtype IN ('b', 'r', 'm') AND t.typname = ANY (?) AND t.typname !~ '^(varchar|point)$' AS listed,
    replace(regexp_replace(coalesce(b.typname, t.typname), '^_(.*)', '\\1[]'), 'varchar', 'text') AS name
  FROM pg_type t LEFT JOIN pg_type b ON b.oid = t.typbasetype),
callable (oid, name, types, defaults, repeated) AS (
  SELECT oid, proname, proargtypes::oid[], pronargdefaults, provariadic FROM pg_proc WHERE proname = ANY (?) AND proname !~ '^_'
  UNION ALL SELECT oid, oprname, array_remove(ARRAY[oprleft, oprright], 0), 0, 0 FROM pg_operator),
signature AS (
  SELECT c.name, format('%s(%s)',
    (SELECT extname FROM pg_extension e JOIN pg_depend ON refobjid = e.oid WHERE objid = c.oid),
    (SELECT string_agg(type.name || repeat('...', (n = cardinality(types) AND repeated <> 0)::int)
        || repeat(chr(63), (n > cardinality(types) - defaults)::int), ',' ORDER BY n)
      FROM unnest(types) WITH ORDINALITY u (oid, n)
      JOIN type ON type.oid = CASE WHEN n = cardinality(types) AND repeated <> 0 THEN repeated ELSE u.oid END)) AS text
  FROM callable c)
SELECT concat_ws(' ', 'type', name, category,
  (SELECT string_agg(t.name || ':' || castcontext::text, ' ' ORDER BY t.name)
    FROM pg_cast JOIN type t ON t.oid = casttarget WHERE castsource = s.oid AND t.listed AND t.oid <> s.oid))
FROM type s WHERE listed
UNION ALL SELECT concat_ws(' ', 'call', name, string_agg(DISTINCT text, ' ' ORDER BY text))
FROM signature WHERE text !~ 'internal|cstring' GROUP BY name
ORDER BY 1
""";

  @Test
  void the_signatures_are_those_of_postgresql(@TempDir Path directory)
      throws IOException, SQLException {
    List<String> lines = new ArrayList<>();
    try (ReferencePostgres postgres = new ReferencePostgres(directory);
        Connection connection = DriverManager.getConnection(postgres.emptyDatabase());
        Statement statement = connection.createStatement();
        PreparedStatement query = connection.prepareStatement(LINES)) {
      for (ExtensionKind extension : ExtensionKind.values()) {
        if (!UNCHECKED.contains(extension.sqlName())) {
          statement.execute(
              "CREATE EXTENSION IF NOT EXISTS " + Names.quote(extension.sqlName()) + " CASCADE");
        }
      }
      query.setObject(1, dev.varve.sql.type.Types.names().toArray(String[]::new));
      query.setObject(
          2,
          Stream.concat(new FunctionRegistry().names().stream(), Stream.of("position"))
              .toArray(String[]::new));
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          lines.add(rows.getString(1));
        }
      }
    }
    if (Boolean.getBoolean("varve.rewrite")) {
      Files.write(FILE, lines);
    }
    assertEquals(lines, Files.readAllLines(FILE));
  }
}
