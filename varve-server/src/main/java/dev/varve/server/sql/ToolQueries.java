package dev.varve.server.sql;

import java.util.List;
import java.util.regex.Pattern;

/// Rewrites the catalog queries of psql and pgJDBC that need what `pg_catalog` lacks: some tables,
/// and columns that are arrays instead of text.
///
/// It changes only short queries that name `pg_catalog`.
final class ToolQueries {
  private static final int LENGTH_MAX = 16_384;
  private static final String NO_ROWS = "SELECT NULL WHERE false";
  private static final String EXPAND = "information_schema\\._pg_expandarray\\((\\w+\\.\\w+)\\)";

  private record Rule(Pattern pattern, String replacement) {
    Rule(String pattern, String replacement) {
      this(Pattern.compile(pattern, Pattern.DOTALL), replacement);
    }
  }

  private static final List<Rule> RULES =
      List.of(
          // psql's \d: there are no policies, extended statistics, publications, triggers or
          // options.
          new Rule("^SELECT (pol\\.polname|oid, stxrelid|pubname|t\\.tgname)\\b.*", NO_ROWS),
          new Rule(
              "c\\.reloptions \\|\\| array\\(select 'toast\\.' \\|\\| x from"
                  + " pg_catalog\\.unnest\\(tc\\.reloptions\\) x\\)",
              "c.reloptions"),
          // psql's \dp
          new Rule(
              "pg_catalog\\.array_to_string\\(ARRAY\\(\\s+SELECT attname .*AS \"Policies\"",
              "NULL AS \"Column privileges\", NULL AS \"Policies\""),
          // getPrimaryKeys
          new Rule(
              "\\(" + EXPAND + "\\)\\.n AS KEY_SEQ",
              "pg_array_position($1::text, a.attnum) AS KEY_SEQ"),
          new Rule(EXPAND + " AS KEYS", "NULL AS KEYS"),
          new Rule("result\\.A_ATTNUM = \\(result\\.KEYS\\)\\.x", "result.KEY_SEQ IS NOT NULL"),
          // getIndexInfo
          new Rule(
              "\\(" + EXPAND + "\\)\\.n( AS ORDINAL_POSITION.*)(JOIN pg_catalog\\.pg_am )",
              "pos.n$2 JOIN generate_series(1, 32) pos(n) ON pos.n <= i.indnatts $3"),
          new Rule("(tmp\\.I_INDOPTION)\\[([\\w. -]{1,40})]", "pg_array_element($1, $2)"),
          // getSQLKeywords: the reserved words that the standard does not have
          new Rule(
              "^select string_agg\\(word, ','\\) from pg_catalog\\.pg_get_keywords\\(\\).*",
              "SELECT 'ilike,isnull,limit,notnull,offset,returning'"));

  private ToolQueries() {}

  /// Returns the statement itself if it is no such query.
  static String rewrite(String sql) {
    String rewritten = sql;
    if (sql.length() <= LENGTH_MAX
        && sql.contains("pg_catalog.")
        && sql.stripLeading().regionMatches(true, 0, "select", 0, 6)) {
      for (Rule rule : RULES) {
        rewritten = rule.pattern().matcher(rewritten).replaceAll(rule.replacement());
      }
    }
    return rewritten;
  }
}
