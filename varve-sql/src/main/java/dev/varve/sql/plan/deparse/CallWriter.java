package dev.varve.sql.plan.deparse;

import dev.varve.sql.catalog.EntryKind;
import dev.varve.sql.catalog.ExtensionKind;
import dev.varve.sql.catalog.Routine;
import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.deparse.Term.Form;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Parser;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Writes calls of scalar, aggregate and window functions.
record CallWriter(ExprWriter exprs) {
  /// The functions that are written without parentheses.
  private static final Set<String> KEYWORDS =
      Set.of(
          "current_catalog",
          "current_date",
          "current_role",
          "current_schema",
          "current_timestamp",
          "current_user",
          "localtimestamp",
          "session_user");

  private static final Set<String> ORDERED_SETS =
      Set.of(
          "cume_dist",
          "dense_rank",
          "mode",
          "percent_rank",
          "percentile_cont",
          "percentile_disc",
          "rank");

  private Conversions types() {
    return exprs.types;
  }

  Term write(Expr.Call call) {
    String name = call.name();
    SqlType type = exprs.type(call);
    String word = Spelling.wordAt(exprs.sql, call.position());
    if (call.arguments().isEmpty() && KEYWORDS.contains(word)) {
      return new Term(word.toUpperCase(Locale.ROOT), type, Form.CLOSED);
    }
    if (Parser.expand(call) != null
        || name.matches(
            "JSON(_[A-Z]+)?|XML[A-Z_]+|IS_JSON|ARRAY|OBJECT|match|MATCH|HIGHLIGHT|if")) {
      throw new Unwritable();
    }
    if (call.arguments().size() == 1
        && call.arguments().getFirst() instanceof Expr.Star star
        && star.table() == null) {
      return new Term(name(call) + "(*)" + clauses(call), type, Form.CALL);
    }
    List<Term> arguments = new ArrayList<>(exprs.writeAll(call.arguments()));
    switch (name) {
      case "coalesce", "ifnull", "nvl", "greatest", "least" -> {
        SqlType common = Conversions.common(arguments, type);
        String keyword = name.matches("greatest|least") ? name : "coalesce";
        return keyword(keyword, Term.list(types().unify(arguments, common)), common);
      }
      case "nullif" -> {
        Term first = types().operand(arguments.getFirst(), arguments.getLast());
        Term second = types().operand(arguments.getLast(), arguments.getFirst());
        return keyword(name, Term.list(List.of(first, second)), first.type());
      }
      case "grouping" -> {
        return keyword(name, Term.list(arguments), type);
      }
      case "setweight" -> arguments.set(1, types().adopt(arguments.get(1), NameType.BYTE));
      case "nextval", "currval", "setval" -> {
        if (call.arguments().getFirst() instanceof Expr.Literal(String _, int _)) {
          arguments.set(
              0,
              exprs.objectName(
                  (Expr.Literal) call.arguments().getFirst(), ObjectIdType.REGCLASS.type()));
        }
      }
      default -> {}
    }
    BoundFunction function = function(call, arguments);
    // Varve's JSON functions also take text, which PostgreSQL's do not.
    boolean document =
        name.startsWith("json") && !arguments.isEmpty() && arguments.getFirst().isUntyped();
    List<Term> converted =
        function == null || document ? arguments : arguments(arguments, function);
    String special = special(call, word, converted);
    if (special != null) {
      return new Term(special, type, Form.CALL);
    }
    StringJoiner keys = new StringJoiner(", ", "ORDER BY ", "").setEmptyValue("");
    for (Query.Order key : call.order()) {
      // A key that is also an argument is converted with it.
      Term term = exprs.write(key.expr());
      int argument = arguments.indexOf(term);
      keys.add(key(argument < 0 ? term : converted.get(argument)) + direction(key));
    }
    String order = keys.toString();
    boolean within = !order.isEmpty() && ORDERED_SETS.contains(name);
    ExtensionKind overload = name.matches("sum|avg") ? ExtensionKind.of(type) : null;
    return new Term(
        Conversions.prefix(types().schema(), overload)
            + name(call)
            + (call.distinct() ? "(DISTINCT " : "(")
            + Term.list(converted)
            + (order.isEmpty() ? "" : (within ? ") WITHIN GROUP (" : " ") + order)
            + ")"
            + clauses(call),
        type,
        Form.CALL);
  }

  private static Term keyword(String name, String arguments, SqlType type) {
    return new Term(name.toUpperCase(Locale.ROOT) + "(" + arguments + ")", type, Form.CLOSED);
  }

  private String name(Expr.Call call) {
    StoredQuery.Binding binding = exprs.meanings.binding(call.position());
    int id =
        binding != null
                && (binding.isRoutine()
                    || types().schema().entry(binding.id()).kind() == EntryKind.RANGE)
            ? binding.id()
            : exprs.meanings.value(call) instanceof Scalar.Call bound
                ? bound.function().routine()
                : 0;
    return id != 0
        ? types().schema().displayName(types().schema().entry(id))
        : Conversions.member(types().schema(), call.name());
  }

  /// The value of an aggregate or set-returning call is a column, so its overload is found again.
  private @Nullable BoundFunction function(Expr.Call call, List<Term> arguments) {
    if (exprs.meanings.value(call) instanceof Scalar.Call bound) {
      return bound.args().size() == arguments.size() ? bound.function() : null;
    }
    List<SqlType> given = new ArrayList<>();
    arguments.forEach(each -> given.add(each.literal() != null ? PseudoType.LITERAL : each.type()));
    if (ORDERED_SETS.contains(call.name())) {
      call.order().forEach(key -> given.add(exprs.type(key.expr())));
    }
    try {
      return exprs.functions.contains(call.name())
          ? exprs.functions.resolve(call.name(), given)
          : null;
    } catch (SqlException _) {
      return null;
    }
  }

  /// Converts arguments to their parameters, except for those that take any value as it is.
  List<Term> arguments(List<Term> arguments, BoundFunction function) {
    List<SqlType> declared =
        function.routine() != 0
                && types().schema().entry(function.routine()).definition()
                    instanceof Routine routine
            ? routine.inputs().stream().map(Routine.Parameter::type).toList()
            : function.overload().parameters();
    boolean aggregate = function.overload().body() instanceof AggregateFunction;
    List<Term> converted = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      Term argument = arguments.get(i);
      SqlType parameter = declared.get(Math.min(i, declared.size() - 1));
      SqlType resolved = function.parameterTypes().get(i);
      boolean any = parameter.kind() == SqlType.Kind.NULL;
      boolean shared = function.overload().result().kind() == SqlType.Kind.NULL;
      converted.add(
          (any && !shared) || (aggregate && argument.type().isFloat())
              ? argument
              : any || parameter.definition() instanceof PseudoType
                  ? types().adopt(argument, like(arguments, resolved))
                  : types()
                      .argument(
                          argument,
                          function.routine() != 0 && parameter.isString() ? parameter : resolved));
    }
    return converted;
  }

  /// A polymorphic function of `varchar` values takes `varchar`, which the binder calls `text`.
  private static SqlType like(List<Term> arguments, SqlType resolved) {
    for (Term argument : arguments) {
      SqlType own = Conversions.plain(argument.type());
      SqlType element = own.isArray() ? own.element() : own;
      if (element.equals(SqlType.VARCHAR) && own.array().isSame(resolved.array())) {
        return resolved.isArray() ? element.array() : element;
      }
    }
    return resolved;
  }

  /// Writes a call that was written with keywords in that way again, or returns null.
  private @Nullable String special(Expr.Call call, String word, List<Term> arguments) {
    List<String> a = arguments.stream().map(Term::text).toList();
    return switch (word) {
      case "extract" ->
          "EXTRACT("
              + ExprWriter.word(call.arguments().getFirst()).replaceAll("\\W", "")
              + " FROM "
              + a.get(1)
              + ")";
      case "at" ->
          "("
              + exprs.layout.operand(arguments.getLast(), Form.OPERATOR, true)
              + (a.size() == 1
                  ? " AT LOCAL"
                  : " AT TIME ZONE "
                      + exprs.layout.operand(arguments.getFirst(), Form.OPERATOR, false))
              + ")";
      case "position" -> "POSITION((" + a.get(1) + ") IN (" + a.getFirst() + "))";
      case "trim" ->
          "TRIM("
              + (call.name().equals("ltrim")
                  ? "LEADING"
                  : call.name().equals("rtrim") ? "TRAILING" : "BOTH")
              + (a.size() > 1 ? " " + a.get(1) : "")
              + " FROM "
              + a.getFirst()
              + ")";
      case "overlaps" -> "((%s, %s) OVERLAPS (%s, %s))".formatted(a.toArray());
      case "substring", "overlay" -> {
        if (!Spelling.hasKeywordArguments(exprs.sql, call.position())) {
          yield null;
        }
        List<String> keywords =
            word.equals("overlay")
                ? List.of("", " PLACING ", " FROM ", " FOR ")
                : List.of("", " FROM ", " FOR ");
        yield IntStream.range(0, a.size())
            .mapToObj(i -> keywords.get(i) + a.get(i))
            .collect(Collectors.joining("", word.toUpperCase(Locale.ROOT) + "(", ")"));
      }
      default -> null;
    };
  }

  private String clauses(Expr.Call call) {
    Expr.Window over = call.over();
    return (call.filter() == null
            ? ""
            : " FILTER (WHERE " + exprs.condition(call.filter()).text() + ")")
        + (over == null
            ? ""
            : over.base() != null
                    && over.partition().isEmpty()
                    && over.order().isEmpty()
                    && over.frame() == null
                ? " OVER " + Spelling.name(over.base().text())
                : " OVER " + window(over));
  }

  private String order(List<Query.Order> keys) {
    return keys.stream()
        .map(key -> key(exprs.write(key.expr())) + direction(key))
        .collect(Collectors.joining(", "));
  }

  /// Writes a key of sorting or grouping. A bare number there would be a position.
  String key(Term key) {
    Term term = types().adopt(key, SqlType.TEXT);
    if (term.form() == Form.CONSTANT) {
      return term.text().endsWith("::" + types().name(term.type()))
          ? term.text()
          : term.text() + "::" + types().name(term.type());
    }
    return term.form() == Form.CALL || (exprs.layout.pretty && term.form() != Form.COLUMN)
        ? "(" + term.text() + ")"
        : term.text();
  }

  static String direction(Query.Order key) {
    return (key.descending() ? " DESC" : "")
        + (key.nullsFirst() == key.descending()
            ? ""
            : key.nullsFirst() ? " NULLS FIRST" : " NULLS LAST");
  }

  String window(Expr.Window window) {
    StringJoiner text = new StringJoiner(" ", "(", ")");
    if (window.base() != null) {
      text.add(Spelling.name(window.base().text()));
    }
    if (!window.partition().isEmpty()) {
      text.add("PARTITION BY")
          .add(
              exprs.writeAll(window.partition()).stream()
                  .map(this::key)
                  .collect(Collectors.joining(", ")));
    }
    if (!window.order().isEmpty()) {
      text.add("ORDER BY").add(order(window.order()));
    }
    Expr.Frame frame = window.frame();
    if (frame != null) {
      text.add(frame.unit() + " BETWEEN " + bound(frame.start()) + " AND " + bound(frame.end()));
      if (frame.exclusion() != Expr.Exclusion.NO_OTHERS) {
        text.add("EXCLUDE " + frame.exclusion().name().replace('_', ' '));
      }
    }
    return text.toString();
  }

  private String bound(Expr.FrameBound bound) {
    return bound.direction() == 0
        ? "CURRENT ROW"
        : (bound.offset() == null ? "UNBOUNDED" : exprs.write(bound.offset()).text())
            + (bound.direction() < 0 ? " PRECEDING" : " FOLLOWING");
  }
}
