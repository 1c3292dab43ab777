package dev.varve.cli.sqlite;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// A constraint as `CREATE TABLE` declares it. SQLite's pragmas do not report its name, deferral or
/// conflict clause. A text that the declaration lacks is empty.
final class SqliteRule {
  private static final Set<String> TABLE_RULES =
      Set.of("CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN");
  private static final SqliteToken NOTHING = new SqliteToken(SqliteToken.Kind.BARE, "");

  enum Kind {
    PRIMARY_KEY("primary key"),
    UNIQUE("unique key"),
    FOREIGN_KEY("foreign key"),
    NOT_NULL("NOT NULL constraint"),
    NULL("NULL constraint"),
    CHECK("CHECK constraint"),
    DEFAULT("default"),
    COLLATION("collation"),
    FORMULA("formula");

    private final String text;

    Kind(String text) {
      this.text = text;
    }
  }

  final Kind kind;
  final String name;
  final List<String> columns;

  /// The condition of a check, a formula, or the name of a collation in upper case.
  String detail = "";

  /// The action of `ON CONFLICT` in upper case.
  String onConflict = "";

  /// The `DEFERRABLE` clause of a foreign key, as Varve's SQL.
  String deferral = "";

  private SqliteRule(Kind kind, String name, List<String> columns) {
    this.kind = kind;
    this.name = name;
    this.columns = columns;
  }

  /// Returns the rules of a `CREATE TABLE` statement that SQLite has accepted, in their order.
  static List<SqliteRule> parse(String sql) {
    List<SqliteRule> rules = new ArrayList<>();
    SqliteToken.split(sql).stream()
        .filter(token -> token.kind() == SqliteToken.Kind.GROUP)
        .limit(1)
        .flatMap(body -> SqliteToken.items(body.text()).stream())
        .forEach(item -> parse(item, rules));
    return rules;
  }

  private static void parse(List<SqliteToken> item, List<SqliteRule> rules) {
    boolean isColumn = !TABLE_RULES.contains(item.getFirst().keyword());
    List<String> own = isColumn ? List.of(item.getFirst().text()) : List.of();
    String name = "";
    for (int i = isColumn ? 1 : 0; i < item.size(); i++) {
      String word = item.get(i).keyword();
      String before = at(item, i - 1).keyword();
      SqliteToken next = at(item, i + 1);
      Kind kind =
          switch (word) {
            case "PRIMARY" -> Kind.PRIMARY_KEY;
            case "UNIQUE" -> Kind.UNIQUE;
            case "FOREIGN" -> Kind.FOREIGN_KEY;
            case "REFERENCES" -> isColumn ? Kind.FOREIGN_KEY : null;
            case "NULL" ->
                switch (before) {
                  case "NOT" -> Kind.NOT_NULL;
                  case "SET", "DEFAULT" -> null;
                  default -> Kind.NULL;
                };
            case "CHECK" -> Kind.CHECK;
            case "DEFAULT" -> before.equals("SET") ? null : Kind.DEFAULT;
            case "COLLATE" -> Kind.COLLATION;
            case "AS" -> Kind.FORMULA;
            default -> null;
          };
      if (kind != null) {
        SqliteToken list = kind == Kind.UNIQUE ? next : at(item, i + 2);
        SqliteRule rule =
            new SqliteRule(kind, name, isColumn || kind == Kind.CHECK ? own : names(list));
        if (kind == Kind.CHECK || kind == Kind.FORMULA) {
          rule.detail = next.text().strip();
        } else if (kind == Kind.COLLATION) {
          rule.detail = next.text().toUpperCase(Locale.ROOT);
        }
        rules.add(rule);
        name = "";
      } else if (word.equals("CONSTRAINT")) {
        name = next.text();
      } else if (word.equals("CONFLICT") && before.equals("ON") && !rules.isEmpty()) {
        rules.getLast().onConflict = next.keyword();
      } else if (word.equals("DEFERRABLE")) {
        boolean deferred =
            next.keyword().equals("INITIALLY") && at(item, i + 2).keyword().equals("DEFERRED");
        defer(rules, before.equals("NOT") ? "" : deferred ? word + " INITIALLY DEFERRED" : word);
      }
    }
  }

  /// SQLite applies the clause to the latest foreign key, even one of an earlier column.
  private static void defer(List<SqliteRule> rules, String clause) {
    rules.reversed().stream()
        .filter(rule -> rule.kind == Kind.FOREIGN_KEY)
        .findFirst()
        .ifPresent(rule -> rule.deferral = clause);
  }

  private static SqliteToken at(List<SqliteToken> item, int index) {
    return index >= 0 && index < item.size() ? item.get(index) : NOTHING;
  }

  private static List<String> names(SqliteToken list) {
    return SqliteToken.items(list.text()).stream().map(item -> item.getFirst().text()).toList();
  }

  /// Returns whether the rule is on exactly these columns.
  boolean covers(List<String> others) {
    return columns.stream()
        .map(SqliteToken::fold)
        .toList()
        .equals(others.stream().map(SqliteToken::fold).toList());
  }

  /// Returns how a note refers to the rule.
  String describe(String table) {
    return "the %s of %s (%s)".formatted(kind.text, table, String.join(", ", columns));
  }
}
