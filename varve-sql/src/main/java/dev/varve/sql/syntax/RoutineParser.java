package dev.varve.sql.syntax;

import dev.varve.sql.syntax.RoutineCommand.Clauses;
import dev.varve.sql.syntax.RoutineCommand.Kind;
import dev.varve.sql.syntax.RoutineCommand.Mode;
import dev.varve.sql.syntax.RoutineCommand.Parameter;
import dev.varve.sql.syntax.RoutineCommand.Signature;
import dev.varve.sql.syntax.RoutineCommand.TypeReference;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses `DO`, `CALL`, and the statements that define routines and triggers.
record RoutineParser(Tokens in, QueryParser queries) {
  private static final Set<String> KINDS = Tokens.words("function procedure aggregate routine");

  /// The words that can follow the first word of a type.
  private static final Set<String> AFTER_TYPE =
      Tokens.words("default varying with without array order");

  private static final Set<String> INTERVAL_FIELDS =
      Tokens.words("year month day hour minute second");

  /// The options of an aggregate that only allow other ways to compute the same result.
  private static final Set<String> AGGREGATE_HINTS =
      Tokens.words(
          "sspace combinefunc serialfunc deserialfunc msfunc minvfunc mstype msspace mfinalfunc"
              + " mfinalfunc_extra mfinalfunc_modify minitcond finalfunc_modify sortop");

  /// Parses a statement, or returns null if the next one is of another kind.
  ///
  /// @param inner parses a statement of `BEGIN ATOMIC`
  @Nullable Statement statement(Runnable inner) {
    if (in.accept("do")) {
      return anonymous();
    }
    if (in.accept("call")) {
      if (queries.exprs.expression() instanceof Expr.Call call) {
        return new Statement.Call(call);
      }
      throw in.expected("a call of a procedure");
    }
    if (!in.at("create") && !in.at("alter") && !in.at("drop") && !in.at("comment")) {
      return null;
    }
    boolean replaces = in.at("create") && in.peek(1).is("or") && in.peek(2).is("replace");
    int distance = replaces ? 3 : in.at("comment") ? 2 : 1;
    Token kind = in.peek(distance);
    boolean trigger =
        kind.is("trigger")
            || (in.at("create") && kind.is("constraint") && in.peek(distance + 1).is("trigger"));
    if (!trigger && !(kind.kind() == Token.Kind.WORD && KINDS.contains(kind.text()))) {
      return null;
    }
    String verb = in.next().text();
    boolean orReplace = verb.equals("create") && in.accept("or", "replace");
    if (verb.equals("comment")) {
      in.expect("on");
    }
    String tag =
        verb.equals("comment") ? "comment" : verb + " " + (trigger ? "trigger" : kind.text());
    RoutineCommand command =
        trigger
            ? new TriggerParser(in, queries).command(verb, orReplace)
            : command(verb, orReplace, inner);
    return new Ddl.OfCatalog(
        new CatalogCommand.OfRoutine(tag.toUpperCase(Locale.ROOT), nameOf(command), command));
  }

  private static Name nameOf(RoutineCommand command) {
    return switch (command) {
      case RoutineCommand.Create c -> c.name();
      case RoutineCommand.CreateAggregate c -> c.name();
      case RoutineCommand.Alter c -> c.routine().name();
      case RoutineCommand.Rename c -> c.routine().name();
      case RoutineCommand.SetSchema c -> c.routine().name();
      case RoutineCommand.SetOwner c -> c.routine().name();
      case RoutineCommand.Drop c -> c.routines().getFirst().name();
      case RoutineCommand.Comment c -> c.routine().name();
      case RoutineCommand.CreateTrigger c -> c.name();
      case RoutineCommand.DropTrigger c -> c.name();
      case RoutineCommand.RenameTrigger c -> c.name();
      case RoutineCommand.CommentOnTrigger c -> c.name();
    };
  }

  private Statement anonymous() {
    String language = in.accept("language") ? in.optionValue() : null;
    Ddl.Source body = body();
    language = language == null && in.accept("language") ? in.optionValue() : language;
    return new Statement.Do(body, language == null ? "plpgsql" : language);
  }

  /// Reads a string, and notes where its contents start.
  private Ddl.Source body() {
    Token token = in.peek();
    String text = string(in);
    int quotes = token.end() - token.start() - text.length();
    return new Ddl.Source(text, token.start() + (quotes % 2 == 0 ? quotes / 2 : 1));
  }

  static String string(Tokens in) {
    if (in.peek().kind() != Token.Kind.STRING) {
      throw in.expected("a string");
    }
    return in.next().text();
  }

  /// Reads `IS` and a comment, which is null if it is to be removed.
  static @Nullable String comment(Tokens in) {
    in.expect("is");
    String text = in.accept("null") ? "" : string(in);
    return text.isEmpty() ? null : text;
  }

  private RoutineCommand command(String verb, boolean orReplace, Runnable inner) {
    if (verb.equals("create") && in.at("routine")) {
      throw in.expected("FUNCTION or PROCEDURE");
    }
    Kind kind = Kind.valueOf(in.next().text().toUpperCase(Locale.ROOT));
    return switch (verb) {
      case "create" ->
          kind == Kind.AGGREGATE ? aggregate(orReplace) : create(kind, orReplace, inner);
      case "alter" -> alter(signature(kind));
      case "comment" -> new RoutineCommand.Comment(signature(kind), comment(in));
      default -> {
        boolean ifExists = in.accept("if", "exists");
        yield new RoutineCommand.Drop(
            in.list(() -> signature(kind)),
            ifExists,
            !in.accept("restrict") && in.accept("cascade"));
      }
    };
  }

  /// Reads the name of an existing routine, with its parameters if they follow.
  Signature signature(Kind kind) {
    return new Signature(kind, name(in), in.at("(") ? parameters() : null);
  }

  /// Reads a routine's name, which unlike a table's may be a reserved word such as `left`.
  static Name name(Tokens in) {
    return in.peek(1).is(".") ? in.tableName() : in.label();
  }

  private RoutineCommand alter(Signature routine) {
    if (in.accept("rename", "to")) {
      return new RoutineCommand.Rename(routine, in.label());
    }
    if (in.accept("owner", "to")) {
      return new RoutineCommand.SetOwner(
          routine,
          in.acceptAny("current_user", "session_user", "current_role") ? null : in.label());
    }
    if (in.accept("set", "schema")) {
      return new RoutineCommand.SetSchema(routine, in.name());
    }
    Clauses clauses = clauses(false);
    if (clauses.values().isEmpty() && clauses.settings().isEmpty()) {
      throw in.expected("RENAME TO, OWNER TO, SET or a property of the routine");
    }
    in.accept("restrict");
    return new RoutineCommand.Alter(routine, clauses);
  }

  private RoutineCommand create(Kind kind, boolean orReplace, Runnable inner) {
    Name name = name(in);
    List<Parameter> parameters = parameters();
    TypeReference result = null;
    boolean set = false;
    if (kind == Kind.FUNCTION && !in.peek(1).is("null") && in.accept("returns")) {
      set = in.at("table") || in.accept("setof");
      if (in.accept("table")) {
        parameters.addAll(
            in.parenthesized(() -> new Parameter(Mode.TABLE, in.label().text(), type(in), null)));
      } else {
        result = type(in);
      }
    }
    Clauses clauses = clauses(true);
    Ddl.Source returned = in.accept("return") ? in.ownParameters(queries.exprs::expression) : null;
    List<Ddl.Source> atomic =
        returned == null && in.accept("begin", "atomic") ? atomic(inner) : null;
    return new RoutineCommand.Create(
        kind, orReplace, name, parameters, result, set, clauses, returned, atomic);
  }

  private List<Ddl.Source> atomic(Runnable inner) {
    List<Ddl.Source> statements = new ArrayList<>();
    while (!in.accept("end")) {
      if (in.accept("return")) {
        Ddl.Source value = in.ownParameters(queries.exprs::expression);
        statements.add(
            new Ddl.Source("SELECT " + value.text(), value.position() - "SELECT ".length()));
      } else if (in.at("create") || in.at("alter") || in.at("drop") || in.at("call")) {
        throw in.unsupported("this statement in BEGIN ATOMIC");
      } else if (!in.at(";")) {
        statements.add(in.ownParameters(inner));
      }
      in.expect(";");
    }
    return statements;
  }

  private List<Parameter> parameters() {
    List<Parameter> parameters = new ArrayList<>();
    in.expect("(");
    if (!in.accept("*") && !in.at(")") && !in.at("order")) {
      parameters.addAll(in.list(this::parameter));
    }
    if (in.at("order")) {
      throw in.unsupported("a user's ordered-set aggregate");
    }
    in.expect(")");
    return parameters;
  }

  private Parameter parameter() {
    Mode mode = mode();
    String name = atParameterName() ? in.label().text() : "";
    mode = mode == null ? mode() : mode;
    TypeReference type = type(in);
    return new Parameter(
        mode,
        name,
        type,
        in.acceptAny("default", "=") ? in.source(queries.exprs::expression) : null);
  }

  private @Nullable Mode mode() {
    if (in.accept("in", "out") || in.accept("inout")) {
      return Mode.INOUT;
    }
    return in.accept("in")
        ? Mode.IN
        : in.accept("out") ? Mode.OUT : in.accept("variadic") ? Mode.VARIADIC : null;
  }

  private boolean atParameterName() {
    Token next = in.peek(1);
    if (next.kind() != Token.Kind.WORD) {
      return next.kind() == Token.Kind.QUOTED_NAME;
    }
    return !AFTER_TYPE.contains(next.text())
        && !(in.at("double") && next.is("precision"))
        && !in.at("national")
        && !(in.at("interval") && INTERVAL_FIELDS.contains(next.text()));
  }

  /// Reads a type, which may be `name%TYPE` or `name%ROWTYPE`.
  static TypeReference type(Tokens in) {
    int end = 1;
    while (end < 7 && in.peek(end).is(".")) {
      end += 2;
    }
    if (!in.peek(end).is("%")) {
      return new TypeReference(TypeParser.parse(in), List.of(), false);
    }
    int at = in.position();
    List<String> path = new ArrayList<>();
    do {
      path.add(
          in.peek().kind() == Token.Kind.PARAMETER ? "$" + in.next().text() : in.label().text());
    } while (in.accept("."));
    in.expect("%");
    boolean ofRow = in.accept("rowtype");
    if (!ofRow) {
      in.expect("type");
    }
    return new TypeReference(
        new TypeName(null, path.getLast(), List.of(), TypeParser.arraySuffix(in), at), path, ofRow);
  }

  private Clauses clauses(boolean creates) {
    Clauses clauses = new Clauses(new HashMap<>(), new ArrayList<>());
    while (true) {
      int at = in.position();
      if (in.at("set") || in.at("reset")) {
        clauses.settings().add(setting());
        continue;
      }
      boolean isBody = creates && in.accept("as");
      Map.Entry<String, String> property = isBody ? null : property(creates);
      if (!isBody && property == null) {
        return clauses;
      }
      Ddl.Source value = property == null ? body() : new Ddl.Source(property.getValue(), at);
      if (isBody && in.accept(",")) {
        string(in); // The symbol of a function in C. Its language is rejected later.
      }
      if (clauses.values().put(property == null ? "as" : property.getKey(), value) != null) {
        throw new SqlException(SqlState.SYNTAX_ERROR, "conflicting or redundant options").at(at);
      }
    }
  }

  private Map.@Nullable Entry<String, String> property(boolean creates) {
    if (in.at("immutable") || in.at("stable") || in.at("volatile")) {
      return Map.entry("volatility", in.next().text());
    }
    if ((creates && in.at("language")) || in.at("parallel") || in.at("cost") || in.at("rows")) {
      return Map.entry(in.next().text(), in.optionValue().toLowerCase(Locale.ROOT));
    }
    if (in.at("called") || in.at("returns")) {
      boolean strict = in.next().is("returns") && in.accept("null");
      in.expect("on", "null", "input");
      return Map.entry("strict", String.valueOf(strict));
    }
    if (in.at("strict") || in.at("leakproof")) {
      return Map.entry(in.next().text(), "true");
    }
    if (in.accept("not", "leakproof")) {
      return Map.entry("leakproof", "false");
    }
    if (in.accept("external", "security") || in.accept("security")) {
      if (!in.at("definer") && !in.at("invoker")) {
        throw in.expected("DEFINER or INVOKER");
      }
      return Map.entry("security", in.next().text());
    }
    if (in.at("window") || in.at("support") || in.at("transform")) {
      throw in.unsupported("the clause " + in.peek().text().toUpperCase(Locale.ROOT));
    }
    return null;
  }

  private RoutineCommand.Setting setting() {
    boolean reset = in.next().is("reset");
    if (reset && in.accept("all")) {
      return new RoutineCommand.Setting(null, null);
    }
    boolean zone = in.accept("time", "zone");
    StringBuilder name = new StringBuilder(zone ? "timezone" : in.label().text());
    while (in.accept(".")) {
      name.append('.').append(in.label().text());
    }
    if (reset || in.accept("from", "current")) {
      return new RoutineCommand.Setting(name.toString(), reset ? null : List.of());
    }
    if (!zone && !in.accept("=")) {
      in.expect("to");
    }
    return new RoutineCommand.Setting(
        name.toString(), in.accept("default") ? null : in.list(in::optionValue));
  }

  private RoutineCommand aggregate(boolean orReplace) {
    Name name = name(in);
    List<Parameter> parameters = in.peek(2).is("=") ? new ArrayList<>() : parameters();
    Map<String, Name> functions = new HashMap<>();
    Map<String, String> values = new HashMap<>();
    TypeReference state = null;
    in.expect("(");
    do {
      if (in.at("hypothetical")) {
        throw in.unsupported("a user's hypothetical-set aggregate");
      }
      Name option = in.label();
      boolean hasValue = in.accept("=");
      switch (option.text().replaceFirst("1$", "")) {
        case "sfunc", "finalfunc" -> {
          functions.put(option.text().substring(0, 1), name(in));
          if (in.at("(")) {
            in.parenthesized(() -> type(in));
          }
        }
        case "stype" -> state = type(in);
        case "basetype" -> baseType(parameters);
        case "initcond" -> values.put("initcond", in.optionValue());
        case "parallel", "finalfunc_extra" ->
            values.put(option.text(), hasValue ? in.optionValue() : "true");
        default -> skipHint(option);
      }
    } while (in.accept(","));
    in.expect(")");
    Name step = functions.get("s");
    if (step == null || state == null) {
      throw new SqlException(
          SqlState.INVALID_FUNCTION_DEFINITION, "an aggregate needs SFUNC and STYPE");
    }
    return new RoutineCommand.CreateAggregate(
        orReplace,
        name,
        parameters,
        step,
        state,
        functions.get("f"),
        Boolean.parseBoolean(values.get("finalfunc_extra")),
        values.get("initcond"),
        values.getOrDefault("parallel", "unsafe"));
  }

  private void baseType(List<Parameter> parameters) {
    if (in.peek().text().equalsIgnoreCase("any")) {
      in.next();
    } else {
      parameters.add(new Parameter(null, "", type(in), null));
    }
  }

  private void skipHint(Name option) {
    if (!AGGREGATE_HINTS.contains(option.text())) {
      throw new SqlException(
              SqlState.SYNTAX_ERROR, "an aggregate has no option " + Names.quote(option.text()))
          .at(option.position());
    }
    for (int depth = 0;
        in.peek().kind() != Token.Kind.END && (depth > 0 || !(in.at(",") || in.at(")"))); ) {
      depth += in.at("(") ? 1 : in.at(")") ? -1 : 0;
      in.next();
    }
  }
}
