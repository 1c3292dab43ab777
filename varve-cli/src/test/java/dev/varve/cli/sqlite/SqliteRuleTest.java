package dev.varve.cli.sqlite;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.sqlite.SqliteRule.Kind;
import dev.varve.testing.Samples;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random declarations, compared with what SQLite makes of those that it accepts.
@Tag("slow")
final class SqliteRuleTest {
  private static final List<String> PIECES =
      List.of(
          """
          , b|, "c""d"|, [unique]|, 'e f'|, `g,`|, conflict|, key INT|, ſet|VARCHAR(1, 2)|NOT NULL|NULL\
          |UNIQUE|PRIMARY KEY|ON CONFLICT IGNORE|REFERENCES p|REFERENCES "not"(x)|ON DELETE SET NULL\
          |ON UPDATE SET DEFAULT|NOT DEFERRABLE|DEFERRABLE|INITIALLY DEFERRED|CONSTRAINT n\
          |CONSTRAINT "check"|DEFAULT NULL|DEFAULT 'NOT NULL)'|CHECK (a IS NOT NULL)|COLLATE NOCASE\
          |/* REFERENCES ( */|-- NOT NULL '
          |, FOREIGN KEY (a) REFERENCES p|FOREIGN KEY ("A") REFERENCES p|, UNIQUE (a)|(|)|'|"|[|/*|,\
          """
              .split("\\|"));

  @Test
  void foreign_keys_and_not_null_are_those_that_sqlite_finds() throws SQLException {
    Random random = new Random(1);
    int accepted = 0;
    try (Connection sqlite = DriverManager.getConnection("jdbc:sqlite::memory:")) {
      for (int round = 0; round < Samples.size(10_000, 300_000); round++) {
        StringBuilder text = new StringBuilder("CREATE TABLE t (a");
        random
            .ints(random.nextInt(9), 0, PIECES.size())
            .forEach(i -> text.append(' ').append(PIECES.get(i)));
        String sql = text + ")";
        List<SqliteRule> rules = SqliteRule.parse(sql);
        var _ = SqliteRule.parse(sql.substring(0, random.nextInt(sql.length())));
        try (Statement statement = sqlite.createStatement()) {
          statement.execute("DROP TABLE IF EXISTS t");
          statement.execute(sql);
        } catch (SQLException _) {
          continue;
        }
        accepted++;
        assertEquals(
            names(sqlite, "SELECT \"from\" FROM pragma_foreign_key_list('t') ORDER BY id DESC"),
            columns(rules, Kind.FOREIGN_KEY),
            sql);
        assertEquals(
            names(sqlite, "SELECT name FROM pragma_table_xinfo('t') WHERE \"notnull\""),
            columns(rules, Kind.NOT_NULL).stream().distinct().toList(),
            sql);
      }
    }
    assertTrue(accepted > 1000);
  }

  private static List<String> columns(List<SqliteRule> rules, Kind kind) {
    return rules.stream()
        .filter(rule -> rule.kind == kind)
        .map(rule -> SqliteToken.fold(rule.columns.getFirst()))
        .toList();
  }

  private static List<String> names(Connection sqlite, String query) throws SQLException {
    List<String> names = new ArrayList<>();
    try (Statement statement = sqlite.createStatement();
        ResultSet result = statement.executeQuery(query)) {
      while (result.next()) {
        names.add(SqliteToken.fold(result.getString(1)));
      }
    }
    return names;
  }
}
