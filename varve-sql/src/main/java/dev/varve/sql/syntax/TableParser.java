package dev.varve.sql.syntax;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses `CREATE TABLE` and `TRUNCATE`, and the columns and options that `ALTER TABLE` shares.
final class TableParser {
  private static final Map<String, String> SERIALS =
      Map.of(
          "smallserial", "smallint",
          "serial2", "smallint",
          "serial", "integer",
          "serial4", "integer",
          "bigserial", "bigint",
          "serial8", "bigint");
  private static final Set<String> LIKE_OPTIONS =
      Tokens.words(
          "comments compression constraints defaults generated identity indexes statistics"
              + " storage");

  final ConstraintParser constraints;
  private final Tokens in;

  private final QueryParser queries;
  private final ExprParser exprs;

  TableParser(Tokens in, QueryParser queries) {
    this.in = in;

    this.queries = queries;
    exprs = queries.exprs;
    constraints = new ConstraintParser(in, exprs, this);
  }

  boolean ifNotExists() {
    return CatalogParser.ifNotExists(in);
  }

  boolean cascade() {
    return !in.accept("restrict") && in.accept("cascade");
  }

  /// Accepts `ONLY`, unless it is the name of a table.
  boolean only() {
    Token next = in.peek(1);
    return (next.kind() == Token.Kind.WORD || next.kind() == Token.Kind.QUOTED_NAME)
        && Stream.of("add", "drop", "alter", "rename", "set", "using").noneMatch(next::is)
        && in.accept("only");
  }

  /// Reads a table's name, and the `*` that says what holds without `ONLY`.
  Name relation() {
    Name name = in.tableName();
    in.accept("*");
    return name;
  }

  /// Parses what follows `TRUNCATE`.
  Ddl truncate() {
    in.accept("table");
    List<Name> tables = new ArrayList<>();
    List<Name> alone = new ArrayList<>();
    do {
      boolean only = only();
      tables.add(relation());
      if (only) {
        alone.add(tables.getLast());
      }
    } while (in.accept(","));
    boolean restart = !in.accept("continue", "identity") && in.accept("restart", "identity");
    return new Ddl.Truncate(tables, alone, restart, cascade());
  }

  /// Parses what follows `CREATE TABLE`.
  Ddl.CreateTable create() {
    boolean ifNotExists = ifNotExists();
    Name name = in.tableName();
    List<Ddl.ColumnSpec> columns = new ArrayList<>();
    List<Ddl.Constraint> keys = new ArrayList<>();
    List<Ddl.Like> likes = new ArrayList<>();
    if (in.at("of")) {
      throw in.unsupported("a typed table");
    }
    PartitionParser partitions = new PartitionParser(in, queries);
    Name parent = in.accept("partition", "of") ? in.tableName() : null;
    if (parent == null) {
      in.expect("(");
    }
    if (parent == null ? !in.accept(")") : in.accept("(")) {
      do {
        if (parent == null && in.accept("like")) {
          likes.add(like(columns.size()));
        } else if (constraints.atTableConstraint()) {
          keys.add(constraints.tableConstraint());
        } else {
          columns.add(parent == null ? column(keys) : columnOfPartition(keys));
        }
      } while (in.accept(","));
      in.expect(")");
    }
    Ddl.PartitionOf of = parent == null ? null : new Ddl.PartitionOf(parent, partitions.bound());
    List<Name> parents =
        of == null && in.accept("inherits") ? in.parenthesized(in::tableName) : List.of();
    Ddl.PartitionBy by = partitions.key();
    return new Ddl.CreateTable(name, ifNotExists, columns, keys, likes, options(), of, by, parents);
  }

  /// Reads a column whose type is that of the parent's.
  private Ddl.ColumnSpec columnOfPartition(List<Ddl.Constraint> keys) {
    Name name = in.name();
    var _ = in.accept("with", "options");
    return clauses(name, new TypeName("text", List.of(), name.position()), null, keys);
  }

  private Ddl.Like like(int columnsBefore) {
    Name source = in.tableName();
    Set<String> included = new HashSet<>();
    while (in.at("including") || in.at("excluding")) {
      boolean including = in.next().is("including");
      if (!in.at("all") && LIKE_OPTIONS.stream().noneMatch(in::at)) {
        throw in.expected("ALL, CONSTRAINTS, DEFAULTS, GENERATED, IDENTITY or INDEXES");
      }
      Set<String> named = in.accept("all") ? LIKE_OPTIONS : Set.of(in.next().text());
      if (including) {
        included.addAll(named);
      } else {
        included.removeAll(named);
      }
    }
    return new Ddl.Like(source, columnsBefore, included);
  }

  /// Reads the clauses that follow a table's columns.
  Map<String, String> options() {
    Map<String, String> options = new LinkedHashMap<>();
    while (true) {
      if (in.accept("with")) {
        options.putAll(optionList());
      } else if (in.at("engine") || in.at("auto_increment")) {
        option(options);
      } else if (in.accept("timeseries", "(")) {
        options.put("timeseries", in.name().text());
        in.expect(")");
      } else if (in.accept("distribute", "by")) {
        distribution(options);
      } else if (in.accept("ttl")) {
        if (in.peek().text().matches("0+")) {
          throw in.expected("a positive duration");
        }
        options.put("ttl", in.integer(Integer.MAX_VALUE) + timeUnit());
      } else if (!in.accept("without", "oids") && !in.accept("using", "heap") && !tablespace()) {
        return options;
      }
    }
  }

  private void distribution(Map<String, String> options) {
    if (in.accept("replication")) {
      options.put("replicated", "true");
      return;
    }
    if (in.accept("none")) {
      options.put("distribute_by", "");
      return;
    }
    var _ = in.accept("hash");
    in.expect("(");
    options.put("distribute_by", in.name().text());
    options.putIfAbsent("slot_index", "auto");
    in.expect(")");
  }

  /// Accepts the default tablespace, which is the only one.
  boolean tablespace() {
    if (!in.accept("tablespace")) {
      return false;
    }
    if (!in.atName() || !in.peek().text().equals("pg_default")) {
      throw in.unsupported("a tablespace other than pg_default");
    }
    in.next();
    return true;
  }

  /// Returns the unit after a number, if there is one. The option decides whether it is clear.
  private String timeUnit() {
    String unit = in.peek().text();
    return in.acceptAny(
            "d", "day", "days", "h", "hr", "hrs", "hour", "hours", "m", "min", "mins", "minute",
            "minutes", "s", "sec", "secs", "second", "seconds", "w", "week", "weeks", "mon",
            "month", "months", "y", "year", "years")
        ? " " + unit
        : "";
  }

  /// Reads options in parentheses. An option without a value is `true`.
  Map<String, String> optionList() {
    Map<String, String> options = new LinkedHashMap<>();
    in.expect("(");
    do {
      option(options);
    } while (in.accept(","));
    in.expect(")");
    return options;
  }

  private void option(Map<String, String> options) {
    String name = in.label().text();
    if (in.accept(".")) {
      name += "." + in.label().text();
    }
    boolean bare = !in.accept("=") && (in.at(",") || in.at(")"));
    options.put(name, bare ? "true" : in.optionValue());
  }

  private boolean storageHint(TypeName type) {
    SqlType known =
        in.at("storage") && type.schema() == null && !type.array() ? Types.find(type.name()) : null;
    if (in.strict
        && known != null
        && known.definition().identity().length() > 0
        && !in.peek(1).is("plain")
        && !in.peek(1).is("default")) {
      throw in.error(
          SqlState.FEATURE_NOT_SUPPORTED,
          "column data type " + known + " can only have storage PLAIN");
    }
    return storageHint();
  }

  /// Accepts `STORAGE` and `COMPRESSION`, which are hints.
  boolean storageHint() {
    if (in.accept("storage")) {
      if (!in.acceptAny("plain", "external", "extended", "main", "default")) {
        throw in.expected("PLAIN, EXTERNAL, EXTENDED, MAIN or DEFAULT");
      }
      return true;
    }
    if (!in.accept("compression")) {
      return false;
    }
    if (!in.acceptAny("pglz", "lz4", "default")) {
      throw in.expected("pglz, lz4 or DEFAULT");
    }
    return true;
  }

  /// Reads a column, and adds its constraints to `keys`.
  Ddl.ColumnSpec column(List<Ddl.Constraint> keys) {
    Name name = in.name();
    TypeName type = exprs.type();
    Ddl.Generator generator = null;
    String serial = SERIALS.get(type.name());
    if (serial != null) {
      type = new TypeName(serial, type.arguments(), type.position());
      generator = new Ddl.Serial();
    }
    if (!in.strict
        && type.name().equals("varchar_ignorecase")
        && type.schema() == null
        && !type.array()) {
      type = caseless(name, type, keys);
    }
    return clauses(name, type, generator, keys);
  }

  private Ddl.ColumnSpec clauses(
      Name name, TypeName declared, Ddl.@Nullable Generator implied, List<Ddl.Constraint> keys) {
    TypeName type = declared;
    Ddl.Generator generator = implied;
    Ddl.Source defaultValue = null;
    boolean nullable = false;
    boolean required = false;
    while (true) {
      Name constraint = in.accept("constraint") ? in.name() : null;
      nullable |= in.at("null");
      required |=
          (in.at("not") && in.peek(1).is("null"))
              || (generator != null && !(generator instanceof Ddl.Computed));
      if (in.strict && nullable && required) {
        throw in.error(
            SqlState.SYNTAX_ERROR,
            "conflicting NULL/NOT NULL declarations for column " + Names.quote(name.text()));
      }
      if (in.accept("default")) {
        defaultValue = in.source(exprs::defaultValue);
      } else if (in.at("auto_increment") || in.at("autoincrement")) {
        in.nonstandard("Use GENERATED BY DEFAULT AS IDENTITY.");
        in.next();
        generator =
            only(generator, new Ddl.AutoIncrement(in.accept("=") ? in.integer(Long.MAX_VALUE) : 1));
      } else if (in.accept("generated")) {
        generator = only(generator, generated());
      } else if (constraints.atColumnConstraint()) {
        keys.add(constraints.constraint(constraint, name));
      } else if (in.at("collate")) {
        type = new CollationParser(in).collated(type);
      } else if (!in.accept("null") && !storageHint(type)) {
        if (constraint != null) {
          throw in.expected("a constraint");
        }
        return new Ddl.ColumnSpec(name, type, defaultValue, generator);
      }
    }
  }

  /// H2's `varchar_ignorecase(n)` is `citext` with a check of its length.
  private static TypeName caseless(Name column, TypeName type, List<Ddl.Constraint> keys) {
    for (int length : type.arguments()) {
      String check = "length(" + Parser.quote(column.text()) + ") <= " + length;
      keys.add(new Ddl.Check(null, new Ddl.Source(check, type.position()), Ddl.Checking.NONE));
    }
    return new TypeName("citext", List.of(), type.position());
  }

  /// `SERIAL AUTO_INCREMENT` and the like say the same thing twice, and the later clause counts.
  private Ddl.Generator only(Ddl.@Nullable Generator earlier, Ddl.Generator later) {
    if (earlier instanceof Ddl.Computed
        || (earlier != null && (in.strict || later instanceof Ddl.Computed))
        || (earlier instanceof Ddl.Identity && later instanceof Ddl.Identity)) {
      throw in.error(SqlState.SYNTAX_ERROR, "a column can have only one GENERATED clause");
    }
    return later;
  }

  /// Reads `ALWAYS` or `BY DEFAULT`.
  boolean always() {
    if (in.accept("always")) {
      return true;
    }
    in.expect("by", "default");
    return false;
  }

  /// Parses what follows `GENERATED`.
  Ddl.Generator generated() {
    boolean always = always();
    in.expect("as");
    if (!always || !in.at("(")) {
      in.expect("identity");
      return new Ddl.Identity(always, new SequenceParser(in, exprs).identityOptions());
    }
    Ddl.Source expression = parenthesizedExpression();
    return new Ddl.Computed(expression, !in.accept("virtual") && in.accept("stored"));
  }

  Ddl.Source parenthesizedExpression() {
    in.expect("(");
    Ddl.Source expression = in.source(exprs::expression);
    in.expect(")");
    return expression;
  }
}
