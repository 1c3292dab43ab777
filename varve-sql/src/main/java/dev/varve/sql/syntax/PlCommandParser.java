package dev.varve.sql.syntax;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Pl.Step;
import dev.varve.sql.syntax.PlParser.Returns;
import dev.varve.sql.syntax.Statement.Direction;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses the statements of PL/pgSQL that contain no others, up to their semicolon.
final class PlCommandParser {
  private static final Set<String> LEVELS = Tokens.words("exception warning notice info log debug");
  private static final Set<String> OPTIONS =
      Tokens.words("errcode message detail hint column constraint datatype table schema");
  private static final Set<String> CURRENT_ITEMS = Tokens.words("row_count pg_routine_oid");
  private static final Set<String> STACKED_ITEMS =
      Tokens.words(
          "returned_sqlstate column_name constraint_name pg_datatype_name message_text table_name"
              + " schema_name pg_exception_detail pg_exception_hint pg_exception_context");

  private final PlReader body;
  private final Tokens in;
  private final Returns returns;

  PlCommandParser(PlReader body, Returns returns) {
    this.body = body;
    this.returns = returns;
    in = body.in;
  }

  /// A variable may be named like a keyword.
  boolean atAssignment() {
    Token next = in.peek(1);
    return next.is(":=")
        || next.is("=")
        || next.is(".")
        || (next.is("[") && body.peekVariable() >= 0);
  }

  Step step() {
    int line = body.line();
    if (atAssignment()) {
      return new Step(line, "assignment", assignment());
    }
    String word = in.peek().kind() == Token.Kind.WORD ? in.peek().text() : "";
    String name = word.toUpperCase(Locale.ROOT);
    int start = in.position();
    if (!word.matches(
        "return|raise|assert|perform|execute|get|open|fetch|move|close|commit|rollback")) {
      return new Step(
          line, word.equals("call") || word.equals("do") ? name : "SQL statement", statement());
    }
    in.next();
    return switch (word) {
      case "return" -> returning(line);
      case "raise" -> new Step(line, name, raise());
      case "assert" ->
          new Step(
              line,
              name,
              new Pl.Assert(
                  body.expression(";", ","), in.accept(",") ? body.expression(";") : null));
      case "perform" ->
          new Step(
              line,
              name,
              new Pl.Run(
                  new Pl.Source(body.select(body.textUntil(";"), start), false, List.of()),
                  List.of(),
                  false,
                  true));
      case "execute" -> new Step(line, name, execute());
      case "get" ->
          new Step(
              line,
              in.at("stacked") ? "GET STACKED DIAGNOSTICS" : "GET DIAGNOSTICS",
              diagnostics());
      case "open" -> new Step(line, name, open());
      case "fetch", "move" -> new Step(line, name, fetch(word.equals("move")));
      case "close" -> new Step(line, name, new Pl.Close(body.variable()));
      default -> {
        boolean chain = in.accept("and") && !in.accept("no");
        if (chain || in.at("chain")) {
          in.expect("chain");
        }
        yield new Step(line, name, new Pl.EndTransaction(word.equals("commit"), chain));
      }
    };
  }

  private Pl assignment() {
    int start = in.position();
    Pl.Target target = body.target();
    Expr container = Parser.parseExpression(body.text.substring(start, in.end()));
    List<Expr> steps = new QueryParser(in).exprs.composites.steps();
    if (!in.accept("=")) {
      in.expect(":=");
    }
    Pl.Sql value = body.expression(";");
    if (steps.isEmpty()) {
      return new Pl.Assign(target, value);
    }
    if (!(value.tree() instanceof Query query
        && query.body() instanceof Query.Select select
        && select.items().size() == 1)) {
      throw body.error("the value of an assignment must be one expression");
    }
    steps.addAll(0, List.of(container, select.items().getFirst().expr()));
    Query.Select whole =
        new Query.Select(
            select.distinct(),
            select.distinctOn(),
            List.of(new Query.Item(new Expr.Operation("assign", steps, start), null)),
            select.from(),
            select.where(),
            select.groupBy(),
            select.having(),
            select.windows(),
            select.latestBy());
    Query tree =
        new Query(
            query.with(),
            whole,
            query.order(),
            query.limit(),
            query.offset(),
            query.withTies(),
            query.locking());
    return new Pl.Assign(target, new Pl.Sql(value.id(), value.text(), tree, value.names()));
  }

  /// Reads a SQL statement, and blanks its `INTO` clause out.
  private Pl statement() {
    int start = in.position();
    boolean takesInto = !in.at("create");
    List<Pl.Target> into = List.of();
    boolean strict = false;
    int from = start;
    int to = start;
    StatementEnd end = new StatementEnd();
    for (Token last = in.peek(); !end.isAt(in.peek()); ) {
      if (in.peek().kind() == Token.Kind.END || in.peek().kind() == Token.Kind.UNTERMINATED) {
        throw in.expected("a semicolon");
      }
      if (takesInto
          && in.at("into")
          && !last.is("insert")
          && !last.is("merge")
          && !last.is("as")
          && !last.is(".")) {
        if (!into.isEmpty()) {
          throw body.error("a statement can have only one INTO clause");
        }
        from = in.next().start();
        strict = in.accept("strict");
        into = in.list(body::target);
        to = in.end();
      } else {
        last = in.next();
      }
    }
    if (in.position() == start) {
      throw in.expected("a statement");
    }
    String sql =
        body.text.substring(start, from)
            + " ".repeat(to - from)
            + body.text.substring(to, in.end());
    return new Pl.Run(
        new Pl.Source(body.sql(sql.stripTrailing(), start), false, List.of()), into, strict, false);
  }

  private Pl execute() {
    Pl.Sql text = body.expression(";", "into", "using");
    List<Pl.Target> into = List.of();
    List<Pl.Sql> using = List.of();
    boolean strict = false;
    while (!in.at(";")) {
      if (into.isEmpty() && in.accept("into")) {
        strict = in.accept("strict");
        into = in.list(body::target);
      } else if (using.isEmpty() && in.accept("using")) {
        using = in.list(() -> body.expression(";", ",", "into"));
      } else {
        throw in.expected("a semicolon");
      }
    }
    return new Pl.Run(new Pl.Source(text, true, using), into, strict, true);
  }

  private Step returning(int line) {
    boolean set = returns == Returns.SET || returns == Returns.SET_OF_OUTPUTS;
    boolean variable = !set && body.peekVariable() >= 0;
    String kind = !variable && (in.at("next") || in.at("query")) ? in.next().text() : "";
    if (!kind.isEmpty() && !set) {
      throw in.error(
          SqlState.DATATYPE_MISMATCH,
          "cannot use RETURN " + kind.toUpperCase(Locale.ROOT) + " in a non-SETOF function");
    }
    if (kind.equals("query")) {
      return new Step(line, "RETURN QUERY", new Pl.ReturnQuery(body.source(";")));
    }
    boolean next = kind.equals("next");
    boolean valued = returns == (next ? Returns.SET : Returns.VALUE);
    if (!valued && !in.at(";")) {
      throw in.error(SqlState.DATATYPE_MISMATCH, "RETURN cannot have a value in this routine");
    }
    return new Step(
        line,
        next ? "RETURN NEXT" : "RETURN",
        new Pl.Return(next, valued ? body.expression(";") : null));
  }

  private Pl raise() {
    if (in.at(";")) {
      return new Pl.Raise(null, null, null, List.of(), Map.of());
    }
    String level =
        in.peek().kind() == Token.Kind.WORD && LEVELS.contains(in.peek().text())
            ? in.next().text()
            : "exception";
    String format = in.peek().kind() == Token.Kind.STRING ? in.next().text() : null;
    List<Pl.Sql> arguments = new ArrayList<>();
    while (format != null && in.accept(",")) {
      arguments.add(body.expression(";", ",", "using"));
    }
    long wanted =
        format == null ? 0 : format.replace("%%", "").chars().filter(c -> c == '%').count();
    if (wanted != arguments.size()) {
      throw body.error(
          "too "
              + (wanted > arguments.size() ? "few" : "many")
              + " parameters specified for RAISE");
    }
    String condition = format != null || in.at("using") ? null : body.condition();
    Map<String, Pl.Sql> options = new LinkedHashMap<>();
    for (boolean more = in.accept("using"); more; more = in.accept(",")) {
      String option = in.peek().text();
      if (!OPTIONS.contains(option)) {
        throw in.expected("an option of RAISE");
      }
      in.next();
      if (!in.accept(":=")) {
        in.expect("=");
      }
      boolean given =
          (option.equals("message") && format != null)
              || (option.equals("errcode") && condition != null);
      if (options.put(option, body.expression(";", ",")) != null || given) {
        throw body.error("RAISE option already specified: " + option.toUpperCase(Locale.ROOT));
      }
    }
    return new Pl.Raise(level, condition, format, arguments, options);
  }

  private Pl diagnostics() {
    boolean stacked = !in.accept("current") && in.accept("stacked");
    in.expect("diagnostics");
    List<Pl.Target> targets = new ArrayList<>();
    List<String> items = new ArrayList<>();
    do {
      targets.add(body.target());
      if (!in.accept(":=")) {
        in.expect("=");
      }
      if (!in.at("pg_context")
          && !(stacked ? STACKED_ITEMS : CURRENT_ITEMS).contains(in.peek().text())) {
        throw in.expected("an item of " + (stacked ? "stacked" : "current") + " diagnostics");
      }
      items.add(in.next().text());
    } while (in.accept(","));
    return new Pl.Diagnostics(stacked, targets, items);
  }

  @Nullable Boolean scroll() {
    return in.accept("no", "scroll") ? Boolean.FALSE : in.accept("scroll") ? Boolean.TRUE : null;
  }

  private Pl open() {
    int cursor = body.variable();
    if (body.variables.get(cursor).cursor() != null) {
      return bound(cursor);
    }
    Boolean scroll = scroll();
    in.expect("for");
    return new Pl.Open(cursor, scroll, List.of(), body.source(";"));
  }

  /// Reads the arguments of a bound cursor.
  Pl.Open bound(int slot) {
    Pl.Cursor cursor = requireNonNull(body.variables.get(slot).cursor());
    List<String> names =
        cursor.arguments().stream().map(each -> body.variables.get(each).name()).toList();
    List<Pl.Assign> arguments = new ArrayList<>();
    for (boolean more = in.accept("("); more; more = !in.accept(")") && in.accept(",")) {
      int at = arguments.size();
      if (in.peek(1).is(":=") || in.peek(1).is("=>")) {
        at = names.indexOf(in.next().text());
        in.next();
      }
      Pl.Target target =
          at < 0 || at >= names.size() ? null : new Pl.Target(cursor.arguments().get(at), null);
      if (target == null || arguments.stream().anyMatch(each -> each.target().equals(target))) {
        throw body.error("the cursor has no such argument, or it has a value already");
      }
      arguments.add(new Pl.Assign(target, body.expression(")", ",")));
    }
    if (arguments.size() < names.size()) {
      throw body.error(
          "not enough arguments for cursor " + Names.quote(body.variables.get(slot).name()));
    }
    return new Pl.Open(
        slot, cursor.scroll(), arguments, new Pl.Source(cursor.query(), false, List.of()));
  }

  private Pl fetch(boolean move) {
    Direction direction = Direction.FORWARD;
    long count = 1;
    Pl.Sql counted = null;
    boolean many = false;
    boolean onlyName =
        body.peekVariable() >= 0
            && (in.peek(1).is("into") || in.peek(1).is(";") || in.peek(1).is("."));
    if (onlyName || in.acceptAny("next", "from", "in")) {
      count = 1;
    } else if (in.accept("prior")) {
      count = -1;
    } else if (in.at("first") || in.at("last")) {
      direction = Direction.ABSOLUTE;
      count = in.next().is("first") ? 1 : -1;
    } else if (in.at("absolute") || in.at("relative")) {
      direction = in.next().is("absolute") ? Direction.ABSOLUTE : Direction.RELATIVE;
      counted = body.expression("from", "in");
    } else {
      count = in.accept("backward") ? -1 : 1;
      in.accept("forward");
      many = !in.at("from") && !in.at("in");
      if (in.accept("all")) {
        count *= Long.MAX_VALUE;
      } else if (many) {
        counted = body.expression("from", "in");
      }
    }
    in.acceptAny("from", "in");
    int cursor = body.variable();
    if (!move && many) {
      throw in.unsupported("FETCH of several rows");
    }
    if (!move) {
      in.expect("into");
    }
    return new Pl.Fetch(
        cursor, direction, count, counted, move ? List.of() : in.list(body::target));
  }
}
