package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Parses the constraints of columns and tables.
final class ConstraintParser {
  private final Tokens in;
  private final ExprParser exprs;
  private final TableParser tables;

  ConstraintParser(Tokens in, ExprParser exprs, TableParser tables) {
    this.in = in;
    this.exprs = exprs;
    this.tables = tables;
  }

  boolean atTableConstraint() {
    return Stream.of("constraint", "primary", "unique", "check", "foreign", "not").anyMatch(in::at)
        || (in.at("exclude") && (in.peek(1).is("(") || in.peek(1).is("using")));
  }

  boolean atColumnConstraint() {
    return Stream.of("primary", "unique", "check", "references", "not").anyMatch(in::at);
  }

  Ddl.Constraint tableConstraint() {
    return constraint(in.accept("constraint") ? in.name() : null, null);
  }

  /// Parses a constraint after its name. `column` is null for a constraint of the table.
  Ddl.Constraint constraint(@Nullable Name name, @Nullable Name column) {
    if (in.accept("not")) {
      in.expect("null");
      return new Ddl.NotNull(
          name, column == null ? in.name() : column, checking("NOT NULL", false, true, false));
    }
    if (in.accept("primary")) {
      in.expect("key");
      return key(name, column, true);
    }
    if (in.accept("unique")) {
      return key(name, column, false);
    }
    if (in.accept("check")) {
      in.expect("(");
      Ddl.Source condition = in.source(exprs::expression);
      in.expect(")");
      return new Ddl.Check(name, condition, checking("CHECK", false, true, true));
    }
    if (column == null && in.accept("exclude")) {
      return exclude(name);
    }
    if (column == null) {
      in.expect("foreign", "key");
    }
    return references(name, column == null ? in.parenthesized(in::name) : List.of(column));
  }

  /// Reads `NULLS [NOT] DISTINCT`, and returns whether nulls count as equal.
  boolean nullsNotDistinct() {
    if (!in.accept("nulls")) {
      return false;
    }
    boolean not = in.accept("not");
    in.expect("distinct");
    return not;
  }

  List<Name> included() {
    return in.accept("include") ? in.parenthesized(in::name) : List.of();
  }

  private Ddl.Constraint key(@Nullable Name name, @Nullable Name column, boolean primary) {
    String kind = primary ? "PRIMARY KEY" : "UNIQUE";
    if (column == null && in.accept("using", "index")) {
      return new Ddl.KeyFromIndex(name, primary, in.name(), checking(kind, true, false, false));
    }
    boolean nullsNotDistinct = !primary && nullsNotDistinct();
    List<Name> columns = column == null ? in.parenthesized(in::name) : List.of(column);
    List<Name> included = included();
    Map<String, String> options = in.accept("with") ? tables.optionList() : Map.of();
    if (in.accept("using", "index") && !tables.tablespace()) {
      throw in.expected("TABLESPACE");
    }
    return new Ddl.Key(
        name,
        primary,
        columns,
        included,
        nullsNotDistinct,
        options,
        checking(kind, true, false, false));
  }

  private Ddl.Constraint exclude(@Nullable Name name) {
    String method = in.accept("using") ? in.name().text() : "btree";
    List<String> operators = new ArrayList<>();
    List<Ddl.IndexColumn> parts =
        in.parenthesized(
            () -> {
              Ddl.IndexColumn part = new IndexParser(in, exprs, tables).part();
              in.expect("with");
              operators.add(operator());
              return part;
            });
    List<Name> included = included();
    Map<String, String> options = in.accept("with") ? tables.optionList() : Map.of();
    if (in.accept("using", "index") && !tables.tablespace()) {
      throw in.expected("TABLESPACE");
    }
    Ddl.Source predicate = in.accept("where") ? tables.parenthesizedExpression() : null;
    return new Ddl.Exclude(
        name,
        new Ddl.CreateIndex(
            name,
            false,
            parts.getFirst().name(),
            parts,
            false,
            method,
            options,
            included,
            false,
            predicate,
            false),
        operators,
        checking("EXCLUDE", true, false, false));
  }

  private String operator() {
    if (!in.peek().text().matches("[-+*/<>=~!@#%^&|?]+") || !in.at(in.peek().text())) {
      throw in.expected("an operator");
    }
    return in.next().text().replace("!=", "<>");
  }

  private Ddl.Constraint references(@Nullable Name name, List<Name> columns) {
    in.expect("references");
    Name parent = in.tableName();
    List<Name> parentColumns = in.optionalNames();
    boolean full = in.accept("match", "full");
    if (in.accept("match", "partial")) {
      throw in.unsupported("MATCH PARTIAL");
    }
    in.accept("match", "simple");
    Ddl.Action onDelete = Ddl.Action.NO_ACTION;
    Ddl.Action onUpdate = Ddl.Action.NO_ACTION;
    List<Name> reset = List.of();
    while (in.accept("on")) {
      if (in.accept("update")) {
        onUpdate = action();
        if (in.at("(")) {
          throw in.unsupported("a column list in ON UPDATE");
        }
      } else {
        in.expect("delete");
        onDelete = action();
        boolean sets = onDelete == Ddl.Action.SET_NULL || onDelete == Ddl.Action.SET_DEFAULT;
        reset = sets ? in.optionalNames() : List.of();
      }
    }
    return new Ddl.ForeignKey(
        name,
        columns,
        parent,
        parentColumns,
        onDelete,
        onUpdate,
        full,
        reset,
        checking("FOREIGN KEY", true, true, true));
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

  /// Reads the attributes after a constraint, and rejects those that its kind cannot have.
  Ddl.Checking checking(String kind, boolean mayDefer, boolean maySkipRows, boolean mayBeOff) {
    Boolean deferrable = null;
    Boolean deferred = null;
    Boolean enforced = null;
    boolean notValid = false;
    boolean noInherit = false;
    while (true) {
      if (in.at("deferrable") || (in.at("not") && in.peek(1).is("deferrable"))) {
        deferrable = once(deferrable, !in.accept("not"));
        in.next();
      } else if (in.accept("initially")) {
        deferred = once(deferred, in.at("deferred"));
        if (!in.acceptAny("deferred", "immediate")) {
          throw in.expected("DEFERRED or IMMEDIATE");
        }
      } else if (in.at("enforced") || (in.at("not") && in.peek(1).is("enforced"))) {
        enforced = once(enforced, !in.accept("not"));
        in.next();
      } else if (in.accept("not", "valid")) {
        notValid = true;
      } else if (!mayDefer && in.accept("no", "inherit")) {
        noInherit = true;
      } else {
        break;
      }
    }
    if (deferred != null && deferred && deferrable != null && !deferrable) {
      throw in.error(
          SqlState.SYNTAX_ERROR, "a constraint declared INITIALLY DEFERRED must be DEFERRABLE");
    }
    Ddl.Checking checking =
        new Ddl.Checking(
            deferrable == null ? deferred : deferrable,
            deferred != null && deferred,
            notValid,
            enforced,
            noInherit);
    require(mayDefer || !checking.isDeferrable(), kind, "DEFERRABLE");
    require(maySkipRows || !notValid, kind, "NOT VALID");
    require(mayBeOff || enforced == null, kind, "ENFORCED or NOT ENFORCED");
    return checking;
  }

  private Boolean once(@Nullable Boolean earlier, boolean value) {
    if (earlier != null && earlier != value) {
      throw in.error(SqlState.SYNTAX_ERROR, "conflicting constraint properties");
    }
    return value;
  }

  private void require(boolean allowed, String kind, String attribute) {
    if (!allowed) {
      throw in.error(
          SqlState.FEATURE_NOT_SUPPORTED, kind + " constraints cannot be marked " + attribute);
    }
  }
}
