package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses statements that change the schema.
final class DdlParser {
  private static final Map<String, String> SERIALS =
      Map.of("smallserial", "smallint", "serial", "integer", "bigserial", "bigint");
  private static final Map<String, String> INDEX_KINDS =
      Map.of(
          "column",
          "btree",
          "timestamp",
          "btree",
          "octree",
          "spatial",
          "geometry",
          "spatial",
          "hnsw",
          "vector",
          "fulltext",
          "text");

  private final Tokens in;
  private final QueryParser queries;
  private final ExprParser exprs;

  DdlParser(Tokens in, QueryParser queries) {
    this.in = in;
    this.queries = queries;
    exprs = queries.exprs;
  }

  /// Parses a statement, or returns null if the next one is not DDL.
  @Nullable Ddl statement() {
    if (in.accept("create")) {
      return create();
    }
    if (in.accept("drop")) {
      Ddl.ObjectKind kind = objectKind();
      boolean ifExists = in.accept("if", "exists");
      return new Ddl.Drop(kind, in.list(in::tableName), ifExists, cascade());
    }
    if (in.accept("alter")) {
      Ddl.ObjectKind kind = objectKind();
      boolean ifExists = in.accept("if", "exists");
      Name name = in.tableName();
      if (kind == Ddl.ObjectKind.VIEW
          ? !in.at("rename")
          : kind == Ddl.ObjectKind.TABLE
              && in.peek(2).is("security_barrier")
              && in.peek(1).is("(")) {
        return new Ddl.Alter(kind, name, ifExists, in.list(this::viewChange));
      }
      if (kind == Ddl.ObjectKind.TABLE) {
        return new Ddl.Alter(kind, name, ifExists, in.list(this::change));
      }
      in.expect("rename", "to");
      return new Ddl.Alter(kind, name, ifExists, List.of(new Ddl.RenameTo(in.name())));
    }
    if (in.accept("truncate")) {
      in.accept("table");
      List<Name> tables = in.list(in::tableName);
      boolean restart = !in.accept("continue", "identity") && in.accept("restart", "identity");
      return new Ddl.Truncate(tables, restart, !in.accept("restrict") && in.accept("cascade"));
    }
    boolean vacuum = in.accept("vacuum");
    return in.accept("analyze") || vacuum
        ? new Ddl.Analyze(in.atName() ? in.tableName() : null)
        : null;
  }

  private Ddl.ObjectKind objectKind() {
    if (in.at("table") || in.at("view") || in.at("index")) {
      return Ddl.ObjectKind.valueOf(in.next().text().toUpperCase(Locale.ROOT));
    }
    throw in.expected("TABLE, VIEW or INDEX");
  }

  private boolean cascade() {
    return !in.accept("restrict") && in.accept("cascade");
  }

  private boolean ifNotExists() {
    if (!in.accept("if", "not")) {
      return false;
    }
    in.expect("exists");
    return true;
  }

  private Ddl create() {
    if (in.accept("table")) {
      return createTable();
    }
    boolean orReplace = in.accept("or", "replace");
    if (orReplace || in.at("view")) {
      in.expect("view");
      boolean ifNotExists = ifNotExists();
      Name name = in.tableName();
      List<Name> columns = in.optionalNames();
      Map<String, String> options = in.accept("with") ? viewOptions(false) : Map.of();
      in.expect("as");
      return new Ddl.CreateView(
          name, orReplace, ifNotExists, columns, in.source(queries::query), options);
    }
    boolean unique = in.accept("unique");
    String kind = in.peek(1).is("index") ? in.name().text() : "btree";
    if (!in.accept("index")) {
      throw in.expected("TABLE, VIEW or INDEX");
    }
    return createIndex(unique, kind);
  }

  private Ddl.Change viewChange() {
    boolean reset = in.accept("reset");
    if (!reset && !in.accept("set")) {
      throw in.expected("RENAME, SET or RESET");
    }
    return new Ddl.SetOptions(viewOptions(reset));
  }

  /// An option without a value is true, or false after `RESET`.
  private Map<String, String> viewOptions(boolean reset) {
    Map<String, String> options = new LinkedHashMap<>();
    in.expect("(");
    do {
      if (options.containsKey(in.peek().text())) {
        throw in.error(SqlState.INVALID_PARAMETER_VALUE, "this option is given more than once");
      }
      String name = in.label().text();
      options.put(name, !reset && in.accept("=") ? in.optionValue() : String.valueOf(!reset));
    } while (in.accept(","));
    in.expect(")");
    return options;
  }

  private Ddl createIndex(boolean unique, String declaredKind) {
    in.accept("concurrently");
    boolean ifNotExists = ifNotExists();
    Name name = in.at("on") ? null : in.name();
    in.expect("on");
    Name table = in.tableName();
    String kind = in.accept("using") ? in.label().text() : declaredKind;
    List<Ddl.IndexColumn> columns = in.parenthesized(this::indexColumn);
    kind = in.accept("using") ? in.label().text() : kind;
    Map<String, String> options = in.accept("with") ? optionList() : Map.of();
    if (in.at("where")) {
      throw in.unsupported("a partial index");
    }
    return new Ddl.CreateIndex(
        name, ifNotExists, table, columns, unique, INDEX_KINDS.getOrDefault(kind, kind), options);
  }

  private Ddl.IndexColumn indexColumn() {
    if (in.at("(") || in.peek(1).is("(")) {
      throw in.unsupported("an index on an expression");
    }
    return new Ddl.IndexColumn(in.name(), !in.accept("asc") && in.accept("desc"));
  }

  private Ddl createTable() {
    boolean ifNotExists = ifNotExists();
    Name name = in.tableName();
    List<Ddl.ColumnSpec> columns = new ArrayList<>();
    List<Ddl.Constraint> constraints = new ArrayList<>();
    if (!in.accept("(")) {
      Map<String, String> options = tableOptions();
      if (!in.accept("as")) {
        throw in.expected("a list of columns or AS");
      }
      return new Ddl.CreateTable(
          name, ifNotExists, columns, constraints, options, in.source(queries::query));
    }
    do {
      if (atConstraint()) {
        constraints.add(constraint(null));
      } else {
        columns.add(column(constraints));
      }
    } while (in.accept(","));
    in.expect(")");
    return new Ddl.CreateTable(name, ifNotExists, columns, constraints, tableOptions(), null);
  }

  private Map<String, String> tableOptions() {
    Map<String, String> options = new LinkedHashMap<>();
    while (true) {
      if (in.accept("with")) {
        options.putAll(optionList());
        // PostgreSQL's tools set it. Varve has no pages to leave space in.
        options.remove("fillfactor");
      } else if (in.at("engine") || in.at("auto_increment")) {
        option(options);
      } else if (in.accept("timeseries", "(")) {
        options.put("timeseries", in.name().text());
        in.expect(")");
      } else if (in.accept("ttl")) {
        if (in.peek().text().matches("0+")) {
          throw in.expected("a positive duration");
        }
        options.put("ttl", Long.toString(in.integer(Integer.MAX_VALUE) * secondsPerUnit()));
      } else {
        return options;
      }
    }
  }

  private long secondsPerUnit() {
    if (in.acceptAny("d", "day", "days")) {
      return 86_400;
    }
    if (in.acceptAny("h", "hr", "hrs", "hour", "hours")) {
      return 3_600;
    }
    if (in.acceptAny("m", "min", "mins", "minute", "minutes")) {
      return 60;
    }
    in.acceptAny("s", "sec", "secs", "second", "seconds");
    return 1;
  }

  private Map<String, String> optionList() {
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
    in.accept("=");
    options.put(name, in.optionValue());
  }

  private Ddl.ColumnSpec column(List<Ddl.Constraint> constraints) {
    Name name = in.name();
    TypeName type = exprs.type();
    Long autoIncrement = null;
    String serial = SERIALS.get(type.name());
    if (serial != null) {
      type = new TypeName(serial, type.arguments(), type.position());
      autoIncrement = 1L;
    }
    boolean notNull = false;
    Ddl.Source defaultValue = null;
    while (true) {
      if (in.accept("not", "null")) {
        notNull = true;
      } else if (in.accept("default")) {
        defaultValue = in.source(exprs::operand);
      } else if (in.acceptAny("auto_increment", "autoincrement")) {
        autoIncrement = in.accept("=") ? in.integer(Long.MAX_VALUE) : 1;
      } else if (in.accept("generated")) {
        autoIncrement = identity();
      } else if (atConstraint() || in.at("references")) {
        constraints.add(constraint(name));
      } else if (!in.accept("null")) {
        return new Ddl.ColumnSpec(name, type, notNull, defaultValue, autoIncrement);
      }
    }
  }

  private long identity() {
    if (!in.accept("always")) {
      in.expect("by", "default");
    }
    in.expect("as", "identity");
    long start = 1;
    for (boolean open = in.accept("("); open && !in.accept(")"); in.accept(",")) {
      if (in.accept("start")) {
        in.accept("with");
        start = in.integer(Long.MAX_VALUE);
      } else if (in.accept("cache")) {
        in.integer(Long.MAX_VALUE);
      } else if (in.accept("increment", "by") || in.accept("increment")) {
        if (in.integer(Long.MAX_VALUE) != 1) {
          throw in.unsupported("an increment other than 1");
        }
      } else if (!in.accept("no", "minvalue") && !in.accept("no", "maxvalue")) {
        throw in.expected("START, INCREMENT or CACHE");
      }
    }
    return start;
  }

  private boolean atConstraint() {
    return Stream.of("constraint", "primary", "unique", "check", "foreign").anyMatch(in::at);
  }

  private Ddl.Constraint constraint(@Nullable Name column) {
    Name name = in.accept("constraint") ? in.name() : null;
    Supplier<List<Name>> columns =
        () -> column == null ? in.parenthesized(in::name) : List.of(column);
    if (in.accept("primary")) {
      in.expect("key");
      return new Ddl.PrimaryKey(name, columns.get());
    }
    if (in.accept("unique")) {
      return new Ddl.Unique(name, columns.get());
    }
    if (in.accept("check")) {
      in.expect("(");
      Ddl.Source condition = in.source(exprs::expression);
      in.expect(")");
      return new Ddl.Check(name, condition);
    }
    if (column == null) {
      in.expect("foreign", "key");
    }
    return references(name, columns.get());
  }

  private Ddl.Constraint references(@Nullable Name name, List<Name> columns) {
    in.expect("references");
    Name parent = in.tableName();
    List<Name> parentColumns = in.optionalNames();
    Ddl.Action onDelete = Ddl.Action.NO_ACTION;
    Ddl.Action onUpdate = Ddl.Action.NO_ACTION;
    while (in.accept("on")) {
      if (in.accept("update")) {
        onUpdate = action();
      } else {
        in.expect("delete");
        onDelete = action();
      }
    }
    return new Ddl.ForeignKey(name, columns, parent, parentColumns, onDelete, onUpdate);
  }

  private Ddl.Action action() {
    for (Ddl.Action action : Ddl.Action.values()) {
      String[] words = action.name().toLowerCase(Locale.ROOT).split("_", -1);
      if (words.length == 1 ? in.accept(words[0]) : in.accept(words[0], words[1])) {
        return action;
      }
    }
    throw in.expected("CASCADE, RESTRICT, SET NULL, SET DEFAULT or NO ACTION");
  }

  private Ddl.Change change() {
    if (in.accept("rename", "to")) {
      return new Ddl.RenameTo(in.name());
    }
    if (in.accept("rename")) {
      in.accept("column");
      Name column = in.name();
      in.expect("to");
      return new Ddl.RenameColumn(column, in.name());
    }
    if (in.accept("add")) {
      return atConstraint() ? new Ddl.AddConstraint(constraint(null)) : addColumn();
    }
    if (in.accept("drop")) {
      boolean constraint = !in.accept("column") && in.accept("constraint");
      boolean ifExists = in.accept("if", "exists");
      return constraint
          ? new Ddl.DropConstraint(in.name(), ifExists, cascade())
          : new Ddl.DropColumn(in.name(), ifExists, cascade());
    }
    if (in.accept("alter")) {
      in.accept("column");
      return alterColumn(in.name());
    }
    Map<String, String> options = in.accept("set") && in.at("(") ? optionList() : tableOptions();
    if (options.isEmpty()) {
      throw in.expected("ADD, DROP, ALTER, RENAME or SET");
    }
    return new Ddl.SetOptions(options);
  }

  private Ddl.Change addColumn() {
    in.accept("column");
    boolean ifNotExists = ifNotExists();
    List<Ddl.Constraint> constraints = new ArrayList<>();
    return new Ddl.AddColumn(column(constraints), constraints, ifNotExists);
  }

  private Ddl.Change alterColumn(Name column) {
    if (in.at("type") || in.accept("set", "data")) {
      in.expect("type");
      return new Ddl.SetType(column, exprs.type());
    }
    boolean set = in.at("set");
    if (!in.acceptAny("set", "drop")) {
      throw in.expected("SET, DROP or TYPE");
    }
    if (in.accept("default")) {
      return new Ddl.SetDefault(column, set ? in.source(exprs::expression) : null);
    }
    in.expect("not", "null");
    return new Ddl.SetNotNull(column, set);
  }
}
