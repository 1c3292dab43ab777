package dev.varve.cli.sqlite;

import static dev.varve.cli.sqlite.SqliteTerm.unsupported;
import static dev.varve.cli.sqlite.SqliteToken.fold;

import dev.varve.cli.sqlite.SqliteTerm.Sort;
import dev.varve.cli.sqlite.SqliteToken.Kind;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.syntax.Parser;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Translates a view that is one `SELECT` from joined tables and earlier views.
final class SqliteView {
  /// The words that can follow an item or a table, and so are no alias.
  private static final Set<String> CLAUSES =
      Set.of(
          "FROM WHERE GROUP HAVING WINDOW ORDER LIMIT UNION INTERSECT EXCEPT ON USING JOIN INNER LEFT RIGHT FULL CROSS NATURAL INDEXED NOT OVER FILTER"
              .split(" ", -1));

  /// A table or a view.
  ///
  /// @param sql its new name
  /// @param columns by their folded names in SQLite
  record Relation(String sql, SequencedMap<String, SqliteTerm> columns) {}

  /// A view and the statement that creates it.
  record Translated(Relation relation, String create) {}

  private final Map<String, Relation> known;

  /// The relations of `FROM` by their folded aliases.
  private final Map<String, Relation> sources = new LinkedHashMap<>();

  private final List<SqliteTerm> items = new ArrayList<>();
  private final Map<String, SqliteTerm> aliases = new LinkedHashMap<>();

  private SqliteView(Map<String, Relation> known) {
    this.known = known;
  }

  /// @param headings the names that SQLite gives the view's columns
  /// @param known the relations by their folded names in SQLite
  /// @throws dev.varve.sql.type.SqlException if the meaning cannot be kept
  static Translated translate(
      SqliteObject view, List<String> headings, Map<String, Relation> known) {
    SqliteView reader = new SqliteView(known);
    String query =
        reader.select(
            SqliteToken.split(view.sql()).stream()
                .dropWhile(token -> !token.keyword().equals("AS"))
                .skip(1)
                .toList());
    if (headings.size() != reader.items.size()) {
      throw unsupported("a view with hidden columns");
    }
    Relation relation =
        new Relation(Parser.quote(TableLoader.sqlName(view.name())), new LinkedHashMap<>());
    List<String> names = new ArrayList<>();
    Set<String> used = new HashSet<>();
    for (int i = 0; i < headings.size(); i++) {
      String name = TableLoader.sqlName(headings.get(i));
      for (int n = 2; !used.add(name); n++) {
        name = TableLoader.sqlName(headings.get(i)) + "_" + n;
      }
      names.add(Parser.quote(name));
      relation.columns.put(fold(headings.get(i)), reader.items.get(i).named(names.getLast()));
    }
    return new Translated(
        relation,
        "CREATE VIEW %s (%s) AS %s".formatted(relation.sql, String.join(", ", names), query));
  }

  /// The items come first, but need the tables.
  private String select(List<SqliteToken> tokens) {
    int from = 0;
    while (from < tokens.size()
        && !(tokens.get(from).keyword().equals("FROM")
            && from > 0
            && !tokens.get(from - 1).keyword().equals("DISTINCT"))) {
      from++;
    }
    SqliteCursor head = new SqliteCursor(tokens.subList(0, from));
    SqliteCursor rest = new SqliteCursor(tokens.subList(from, tokens.size()));
    head.expect("SELECT");
    boolean distinct = head.accept("DISTINCT");
    head.skip("ALL");
    String tables = rest.accept("FROM") ? " FROM " + from(rest) : "";
    do {
      item(head);
    } while (head.accept(","));
    head.expectEnd();
    List<String> columns =
        items.stream().map(item -> (distinct ? item.requireComparable() : item).sql()).toList();
    String sql =
        (distinct ? "SELECT DISTINCT " : "SELECT ")
            + String.join(", ", columns)
            + tables
            + clauses(rest);
    rest.expectEnd();
    return sql;
  }

  private String from(SqliteCursor in) {
    StringBuilder sql = new StringBuilder(source(in));
    while (true) {
      boolean isOuter = in.accept("LEFT", "JOIN") || in.accept("LEFT", "OUTER", "JOIN");
      if (!isOuter
          && !in.accept(",")
          && !in.accept("JOIN")
          && !in.accept("INNER", "JOIN")
          && !in.accept("CROSS", "JOIN")) {
        return sql.toString();
      }
      sql.append(isOuter ? " LEFT JOIN " : " JOIN ").append(source(in));
      sql.append(" ON ").append(in.accept("ON") ? read(in).asCondition() : "TRUE");
    }
  }

  private String source(SqliteCursor in) {
    SqliteToken name = in.next();
    Relation relation = known.get(fold(name.text()));
    if (name.kind() == Kind.GROUP || relation == null) {
      throw unsupported(name.kind() == Kind.GROUP ? "a subquery" : "its source " + name.text());
    }
    String given = alias(in);
    String alias = fold(given == null ? name.text() : given);
    String quoted = Parser.quote(alias);
    Relation source = new Relation(quoted, new LinkedHashMap<>());
    relation.columns.forEach(
        (key, column) -> source.columns.put(key, column.named(quoted + "." + column.sql())));
    if (sources.put(alias, source) != null) {
      throw unsupported("the repeated name " + alias);
    }
    return relation.sql + (quoted.equals(relation.sql) ? "" : " AS " + quoted);
  }

  private static @Nullable String alias(SqliteCursor in) {
    SqliteToken next = in.peek(0);
    boolean isName =
        next.kind() == Kind.BARE
            ? next.text().matches("[\\p{L}_].*") && !CLAUSES.contains(next.keyword())
            : next.kind() != Kind.GROUP;
    return in.accept("AS") || isName ? in.next().text() : null;
  }

  private void item(SqliteCursor in) {
    if (in.accept("*")) {
      sources.values().forEach(source -> items.addAll(source.columns.values()));
    } else if (in.peek(2).keyword().equals("*")
        && in.peek(1).keyword().equals(".")
        && sources.containsKey(fold(in.peek(0).text()))) {
      Relation source = Objects.requireNonNull(sources.get(fold(in.next().text())));
      in.skip(".");
      in.skip("*");
      items.addAll(source.columns.values());
    } else {
      SqliteTerm term = new SqliteExpression(in, (table, name, _) -> column(table, name), 0).read();
      // A comparison gives 0 or 1. Only a column that was declared so is a boolean.
      boolean isNumber = term.sort() == Sort.CONDITION && term.origin() != SqliteTerm.Origin.COLUMN;
      items.add(isNumber ? SqliteOperators.cast(term, "INTEGER") : term);
      String alias = alias(in);
      if (alias != null) {
        aliases.putIfAbsent(fold(alias), items.getLast());
      }
    }
  }

  private @Nullable SqliteTerm column(String table, String name) {
    return sources.entrySet().stream()
        .filter(source ->
            (table.isEmpty() || source.getKey().equals(fold(table)))
                && source.getValue().columns.containsKey(fold(name)))
        .findFirst()
        .map(source -> source.getValue().columns.get(fold(name)))
        .orElse(null);
  }

  private SqliteTerm read(SqliteCursor in) {
    return new SqliteExpression(in, (table, name, _) -> columnOrAlias(table, name), 0).read();
  }

  private @Nullable SqliteTerm columnOrAlias(String table, String name) {
    SqliteTerm found = column(table, name);
    return found == null && table.isEmpty() ? aliases.get(fold(name)) : found;
  }

  private String clauses(SqliteCursor in) {
    return (in.accept("WHERE") ? " WHERE " + read(in).asCondition() : "")
        + (in.accept("GROUP", "BY") ? " GROUP BY " + list(in, () -> key(read(in))) : "")
        + (in.accept("HAVING") ? " HAVING " + read(in).asCondition() : "")
        + (in.accept("ORDER", "BY") ? " ORDER BY " + list(in, () -> order(in)) : "")
        + (in.accept("LIMIT") ? " LIMIT " + count(in) : "")
        + (in.accept("OFFSET") ? " OFFSET " + count(in) : "");
  }

  private static String list(SqliteCursor in, Supplier<String> item) {
    List<String> parts = new ArrayList<>();
    do {
      parts.add(item.get());
    } while (in.accept(","));
    return String.join(", ", parts);
  }

  /// A number is the position of an item.
  private String key(SqliteTerm term) {
    boolean isPosition =
        term.sql().matches("[1-9]\\d{0,3}")
            && Integer.parseInt(term.sql()) <= items.size()
            && !aliases.containsValue(term);
    SqliteTerm key = isPosition ? items.get(Integer.parseInt(term.sql()) - 1) : term;
    if (key.constant() != null) {
      throw unsupported("a constant as a key");
    }
    return key.requireComparable().sql();
  }

  /// A lone name means an alias before a column. NULL is SQLite's smallest value.
  private String order(SqliteCursor in) {
    boolean isAlias =
        aliases.containsKey(fold(in.peek(0).text()))
            && in.peek(0).kind() != Kind.GROUP
            && in.peek(0).kind() != Kind.STRING
            && in.peek(1).kind() == Kind.BARE
            && in.peek(1).keyword().matches("|,|ASC|DESC|NULLS|LIMIT|COLLATE");
    SqliteTerm term =
        isAlias
            ? new SqliteExpression(in, (_, name, _) -> aliases.get(fold(name)), 0).read()
            : read(in);
    in.skip("ASC");
    boolean descends = in.accept("DESC");
    boolean nullsFirst = in.accept("NULLS", "FIRST") || (!in.accept("NULLS", "LAST") && !descends);
    return key(term) + (descends ? " DESC" : "") + (nullsFirst ? " NULLS FIRST" : " NULLS LAST");
  }

  private static String count(SqliteCursor in) {
    if (!in.peek(0).keyword().matches("\\d{1,18}")) {
      throw in.unexpected();
    }
    return in.next().text();
  }
}
