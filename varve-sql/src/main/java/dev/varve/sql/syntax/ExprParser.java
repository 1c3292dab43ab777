package dev.varve.sql.syntax;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Token.Kind;
import dev.varve.sql.type.BitType;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.NumberText;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.TypeContext;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Parses operators and literals, with PostgreSQL's precedence.
final class ExprParser {
  private static final int OR = 1;
  private static final int AND = 2;
  private static final int NOT = 3;
  private static final int IS = 4;
  private static final int COMPARISON = 5;
  private static final int PREDICATE = 6;
  private static final int OTHER = 7;
  private static final int SUM = 8;
  private static final int PRODUCT = 9;
  private static final int POWER = 10;
  private static final int ZONE = 11;
  private static final int CAST = 12;

  /// The most values of an `IN` list that are always kept as a tree.
  private static final int SHORT_LIST = 10_000;

  private static final Map<String, String> NEGATED =
      Map.of("=", "<>", "<>", "=", "<", ">=", "<=", ">", ">", "<=", ">=", "<");
  private static final Set<String> LITERAL_TYPES =
      Tokens.words(
          "date time timestamp timestamptz datetime uuid json jsonb vector bytea numeric decimal"
              + " boolean point text");
  private static final Set<String> ONLY_INFIX = Tokens.words("* / % ^ = <> < <= > >=");

  private final Tokens in;
  private boolean inDefault;
  private final QueryParser queries;
  final CallParser calls;
  final CompositeParser composites;

  ExprParser(Tokens in, QueryParser queries) {
    this.in = in;
    this.queries = queries;
    calls = new CallParser(in, this, queries);
    composites = new CompositeParser(in, this, queries);
  }

  /// Parses an expression that stops before comparisons, `IN` and `NOT`.
  Expr operand() {
    return expression(OTHER);
  }

  /// Parses a default, after which `COLLATE` belongs to the column.
  Expr defaultValue() {
    return expression(OTHER, true);
  }

  Expr expression() {
    return expression(OR, false);
  }

  private Expr expression(int minimum, boolean isDefault) {
    boolean outer = inDefault;
    inDefault = isDefault;
    Expr value = expression(minimum);
    inDefault = outer;
    return value;
  }

  private Expr expression(int minimum) {
    int outer = in.enter();
    int start = in.position();
    Expr left = in.ended(prefixed(in.operatorSchema()), start);
    for (int level = precedence(0); level >= minimum; level = precedence(0)) {
      String schema = in.operatorSchema();
      left = in.ended(qualified(infix(left, level), schema), start);
      if (level == COMPARISON
          && precedence(0) == COMPARISON
          && left instanceof Expr.Operation plain
          && NEGATED.containsKey(plain.operator())) {
        in.nonstandard("Put one of the comparisons in parentheses.");
      }
      in.chain();
    }
    in.leave(outer);
    return left;
  }

  /// Consumes a word that stands before an operand, unless it is a column's name here.
  boolean acceptModifier(String word) {
    if (!in.at(word)) {
      return false;
    }
    Token next = in.peek(1);
    // As in PostgreSQL, the bound in `BETWEEN SYMMETRIC -1 AND 1` has a sign.
    boolean signed = !word.equals("variadic") && (next.is("-") || next.is("+"));
    boolean column = !signed && (next.is(",") || next.is(")") || next.is(".") || precedence(1) > 0);
    return !column && in.accept(word);
  }

  private int precedence(int ahead) {
    Token token = in.peek(ahead);
    if (token.kind() != Kind.WORD && token.kind() != Kind.SYMBOL) {
      return isQuestionMark(token) ? OTHER : 0;
    }
    return switch (token.text()) {
      case "or" -> OR;
      case "and" -> AND;
      case "is", "isnull", "notnull" -> IS;
      case "=", "<>", "<", "<=", ">", ">=" -> COMPARISON;
      case "between", "like", "ilike" -> PREDICATE;
      case "in" -> Against.isMode(in, ahead) ? 0 : PREDICATE;
      case "similar" -> in.peek(ahead + 1).is("to") ? PREDICATE : 0;
      case "not" -> ahead == 0 && precedence(1) == PREDICATE ? PREDICATE : 0;

      case "+", "-" -> SUM;
      case "*", "/", "%" -> PRODUCT;
      case "^" -> POWER;
      case "at" ->
          in.peek(ahead + 1).is("local")
                  || (in.peek(ahead + 1).is("time") && in.peek(ahead + 2).is("zone"))
              ? ZONE
              : 0;
      case "overlaps" -> in.peek(ahead + 1).is("(") ? ZONE : 0;
      case "::" -> CAST;
      case "collate" ->
          !inDefault && (in.isName(ahead + 1) || in.peek(ahead + 1).is("default")) ? CAST : 0;
      default -> token.isOperator() ? OTHER : 0;
    };
  }

  private static boolean isQuestionMark(Token token) {
    return token.kind() == Kind.PARAMETER && token.text().isEmpty();
  }

  /// Reads an infix operator. After an operand, `?` is no parameter but starts an operator. JDBC
  /// applications write it as `??`.
  private String operator() {
    Token last = in.next();
    String operator = isQuestionMark(last) ? "?" : last.text();
    if (operator.endsWith("?") && isQuestionMark(in.peek()) && in.position() == last.end()) {
      last = in.next();
    }
    boolean continues =
        operator.equals("?") && in.position() == last.end() && (in.at("|") || in.at("&"));
    return continues ? operator + in.next().text() : operator;
  }

  private Expr infix(Expr left, int level) {
    int at = in.position();
    boolean negated = in.accept("not");
    String operator = operator();
    return switch (level) {
      case OR, AND -> {
        List<Expr> operands = new ArrayList<>(List.of(left));
        do {
          operands.add(expression(level + 1));
        } while (in.accept(operator));
        yield new Expr.Operation(operator, operands, at);
      }
      case IS ->
          operator.equals("is")
              ? is(left, at)
              : operation(operator.equals("notnull") ? "is not null" : "is null", at, left);
      case COMPARISON -> comparison(left, operator, at);
      case PREDICATE ->
          operator.endsWith("like") && composites.atQuantifier()
              ? quantified(
                  left, (negated ? "!~~" : "~~") + (operator.equals("ilike") ? "*" : ""), at)
              : not(negated, predicate(left, operator, at));
      case ZONE -> {
        if (operator.equals("overlaps")) {
          yield TimeParser.overlaps(in, left, primary(), at);
        }
        if (in.accept("local")) {
          yield new Expr.Call("timezone", List.of(left), at);
        }
        in.expect("time", "zone");
        yield new Expr.Call("timezone", List.of(expression(CAST), left), at);
      }
      case CAST ->
          operator.equals("collate")
              ? new CollationParser(in).collate(left)
              : new Expr.Cast(left, type(), at);
      default ->
          composites.atQuantifier()
              ? quantified(left, operator, at)
              : operation(operator, at, left, expression(level + 1));
    };
  }

  private Expr quantified(Expr left, String operator, int at) {
    return composites.quantified(left, operator, in.next().is("all"), at);
  }

  private Expr is(Expr left, int at) {
    boolean negated = in.accept("not");
    if (in.acceptAny("null", "unknown")) {
      return operation(negated ? "is not null" : "is null", at, left);
    }
    if (in.at("true") || in.at("false")) {
      return not(negated, operation("is", at, left, primary()));
    }
    if (in.accept("distinct", "from")) {
      return not(!negated, operation("is", at, left, expression(COMPARISON)));
    }
    return not(negated, calls.property(left, at));
  }

  private Expr comparison(Expr left, String operator, int at) {
    boolean all = in.at("all");
    if (!in.acceptAny("all", "any", "some")) {
      return operation(operator, at, left, expression(PREDICATE));
    }
    if (!queries.atSubquery()) {
      return composites.quantified(left, operator, all, at);
    }
    return not(
        all,
        new Expr.Any(
            left,
            all ? requireNonNull(NEGATED.get(operator)) : operator,
            queries.parenthesized(),
            at));
  }

  private Expr predicate(Expr left, String operator, int at) {
    if (operator.equals("similar")) {
      return calls.similar(left, at);
    }
    if (operator.equals("in") && queries.atSubquery()) {
      return new Expr.Any(left, "=", queries.parenthesized(), at);
    }
    List<Expr> operands = new ArrayList<>(List.of(left));
    if (operator.equals("in")) {
      if (in.strict || !in.accept("(", ")")) {
        in.expect("(");
        operands = in.longList(operands, SHORT_LIST, queries, parser -> parser.exprs.expression());
        in.expect(")");
      }
    } else if (operator.equals("between") && acceptModifier("symmetric")) {
      Expr first = operand();
      in.expect("and");
      Expr second = operand();
      return operation(
          "or",
          at,
          operation(operator, at, left, first, second),
          operation(operator, at, left, second, first));
    } else {
      if (operator.equals("between")) {
        acceptModifier("asymmetric");
      }
      operands.add(operand());
      if (operator.equals("between")) {
        in.expect("and");
        operands.add(operand());
      } else if (in.accept("escape")) {
        operands.add(operand());
      }
    }
    return new Expr.Operation(operator, operands, at);
  }

  private static Expr qualified(Expr expr, @Nullable String schema) {
    return schema != null && expr instanceof Expr.Operation plain
        ? new Expr.Operation(plain.operator(), plain.operands(), plain.position(), schema)
        : expr;
  }

  private Expr prefixed(@Nullable String schema) {
    return qualified(prefixed(), schema);
  }

  private Expr prefixed() {
    int at = in.position();
    if (in.accept("not")) {
      return operation("not", at, expression(NOT));
    }
    if (in.at("-") && in.peek(1).kind() == Kind.NUMBER && !in.peek(2).is("::")) {
      return number(in.next().text(), at);
    }
    if (in.accept("-")) {
      return negation(expression(CAST), at);
    }
    if (in.at("+") || in.at("~")) {
      return operation(in.next().text(), at, expression(CAST));
    }
    if (in.peek().isOperator() && !ONLY_INFIX.contains(in.peek().text()) && !in.at("~~")) {
      return operation(in.next().text(), at, expression(SUM));
    }
    if (in.accept("~~")) {
      return operation("~", at, operation("~", at, expression(CAST)));
    }
    return primary();
  }

  /// The negation of a literal has the type that holds it.
  private Expr negation(Expr operand, int at) {
    if (operand instanceof Expr.Literal(Long value, int _)
        && (value == Integer.MIN_VALUE || value == Long.MIN_VALUE)) {
      return new Expr.Literal(
          value == Long.MIN_VALUE ? BigDecimal.valueOf(value).negate() : (Object) (-value), at);
    }
    return operation("-", at, operand);
  }

  private Expr primary() {
    int at = in.position();
    return switch (in.peek().kind()) {
      case NUMBER -> number("", at);
      case STRING ->
          in.atNationalString()
              ? new Expr.Cast(
                  new Expr.Literal(in.next().text(), at), new TypeName("bpchar", List.of(), at), at)
              : new Expr.Literal(in.next().text(), at);
      case HEX -> hex(at);
      case PARAMETER -> composites.path(in.parameter());
      case WORD -> word(at);
      case QUOTED_NAME ->
          TypeParser.atTypedLiteral(in)
              ? typedLiteral(at)
              : in.peek(1).is("(") ? calls.quoted() : column(at);
      default -> bracketed(at);
    };
  }

  private Expr bits(String radix, int at) {
    return new Expr.Literal(
        Casts.parse(radix + in.next().text(), BitType.BIT, TypeContext.DEFAULT), at);
  }

  /// Whole bytes stay bytes here, since most become a `bytea`. The binder decides their type.
  private Expr hex(int at) {
    String digits = in.peek().text();
    if (!digits.chars().allMatch(HexFormat::isHexDigit)) {
      throw in.expected("hexadecimal digits");
    }
    if (digits.length() % 2 != 0) {
      return bits("x", at);
    }
    return new Expr.Literal(HexFormat.of().parseHex(in.next().text()), at);
  }

  private Expr number(String sign, int at) {
    String text = sign + in.peek().text();
    if (in.peek(1).kind() == Kind.WORD && in.peek(1).start() == in.peek().end()) {
      throw in.expected("a space after the number");
    }
    try {
      Number value = NumberText.parseLiteral(text);
      in.next();
      return new Expr.Literal(value, at);
    } catch (SqlException e) {
      throw e.at(at);
    }
  }

  private Expr bracketed(int at) {
    if (in.accept("[")) {
      List<Expr> elements = in.list(this::expression);
      in.expect("]");
      return new Expr.Call("vector", elements, at);
    }
    if (!in.at("(")) {
      throw in.expected("an expression");
    }
    if (queries.atSubquery()) {
      return composites.path(new Expr.Subquery(queries.parenthesized(), at));
    }
    List<Expr> elements = in.parenthesized(this::expression);
    return elements.size() == 1
        ? composites.path(elements.getFirst())
        : new Expr.Operation("row", elements, at);
  }

  private Expr word(int at) {
    String word = in.peek().text();
    Token following = in.peek(1);
    if (in.accept("null")) {
      return new Expr.Literal(null, at);
    }
    if (in.acceptAny("true", "false")) {
      return new Expr.Literal(word.equals("true"), at);
    }
    if (following.kind() == Kind.STRING && following.start() == at + 1 && in.accept("b")) {
      return bits("b", at);
    }
    if (in.accept("default")) {
      return new Expr.Default(at);
    }
    if (in.accept("case")) {
      return caseExpression(at);
    }
    if (in.accept("array")) {
      return composites.array(at);
    }
    Expr time = TimeParser.expression(in, this::primary);
    if (time != null) {
      return time;
    }
    if (in.atName() && TypeParser.atTypedLiteral(in)) {
      return typedLiteral(at);
    }
    if (in.strict
        && following.is("(")
        && word.matches(
            "current_(date|time|timestamp|user|catalog)|session_user|localtime(stamp)?")) {
      in.nonstandard("Omit the parentheses.");
    }
    if (following.is("(") && (in.atName() || in.at("cast") || in.at("left") || in.at("right"))) {
      return calls.call();
    }
    if (in.acceptAny("current_user", "session_user", "current_catalog", "current_schema")) {
      return new Expr.Call(word, List.of(), at);
    }
    if (in.acceptAny("current_date", "current_timestamp", "localtimestamp")) {
      in.accept("(", ")");
      return new Expr.Call(word.equals("current_timestamp") ? "now" : word, List.of(), at);
    }
    boolean text = following.kind() == Kind.STRING || following.kind() == Kind.PARAMETER;

    if (LITERAL_TYPES.contains(word)
        && (text || ((following.is("with") || following.is("without")) && in.peek(2).is("time")))) {
      TypeName type = type();
      if (in.peek().kind() == Kind.PARAMETER) {
        in.nonstandard("Use CAST for a parameter.");
      }
      return new Expr.Cast(expression(CAST), type, at);
    }
    if (!in.atName()) {
      throw in.expected("an expression");
    }
    return column(at);
  }

  private Expr typedLiteral(int at) {
    TypeName type = type();
    return new Expr.Cast(primary(), type, at);
  }

  private Expr column(int at) {
    in.reference();
    List<Name> parts = new ArrayList<>(List.of(in.peek(1).is(".") ? in.name() : in.nameOrValue()));
    boolean star = false;
    while (!star && parts.size() < 4 && in.accept(".")) {
      if (in.peek(1).is("(") && !in.at("*")) {
        return calls.qualified(parts);
      }
      star = in.at("*");
      parts.add(star ? new Name(in.next().text(), at) : in.label());
    }
    if (parts.size() == 4) {
      in.requireDatabase(parts.removeFirst());
    }
    String name = parts.removeLast().text();
    String table = parts.isEmpty() ? null : parts.removeLast().text();
    String schema = parts.isEmpty() ? null : parts.removeLast().text();
    return star
        ? new Expr.Star(schema, table, at)
        : composites.path(new Expr.ColumnName(schema, table, name, at));
  }

  private Expr caseExpression(int at) {
    Expr operand = in.at("when") ? null : expression();
    List<Expr> conditions = new ArrayList<>();
    List<Expr> results = new ArrayList<>();
    do {
      in.expect("when");
      conditions.add(expression());
      in.expect("then");
      results.add(expression());
    } while (in.at("when"));
    Expr otherwise = in.accept("else") ? expression() : new Expr.Literal(null, at);
    in.expect("end");
    return new Expr.Case(operand, conditions, results, otherwise, at);
  }

  TypeName type() {
    return TypeParser.parse(in);
  }

  private static Expr not(boolean negated, Expr expr) {
    return negated ? operation("not", expr.position(), expr) : expr;
  }

  private static Expr operation(String operator, int position, Expr... operands) {
    return new Expr.Operation(operator, List.of(operands), position);
  }
}
