package dev.varve.sql.plan.deparse;

import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.UserOperator;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.deparse.Term.Form;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Reparsed;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes operators. Like PostgreSQL, it spells out `BETWEEN`, `IN` and `LIKE`.
record OperatorWriter(ExprWriter exprs) {
  private static final Pattern MATCHES = Pattern.compile("!?~~?\\*?");
  private static final Pattern SYMBOL = Pattern.compile("[-+*/<>=~!@#%^&|?]+");
  private static final Set<String> COMPARISONS = Set.of("=", "<>", "<", "<=", ">", ">=");

  private Conversions types() {
    return exprs.types;
  }

  private Layout layout() {
    return exprs.layout;
  }

  Term write(Expr.Operation operation) {
    return write(operation, false);
  }

  private Term write(Expr.Operation operation, boolean negated) {
    String operator = operation.operator();
    List<Expr> operands = operation.operands();
    StoredQuery.Binding binding = exprs.meanings.binding(operation.position());
    if (binding != null
        && binding.isRoutine()
        && types().schema().entry(binding.id()).definition() instanceof UserOperator own) {
      return ofUser(operation, own);
    }
    Expr first = operands.getFirst();
    return switch (operator) {
      case "and", "or" -> junction(operator.equals("and"), conditions(operation));
      case "not" -> not(operation);
      case "is null", "is not null" -> test(exprs.write(first), operator.toUpperCase(Locale.ROOT));
      case "is" -> is(first, operands.get(1), negated);
      case "between" ->
          junction(
              !negated,
              List.of(
                  compare(negated ? "<" : ">=", first, operands.get(1)),
                  compare(negated ? ">" : "<=", first, operands.get(2))));
      case "in" -> in(operands, negated);
      case "like", "ilike" -> like(operation, negated);
      case "any", "all" -> quantified(operation);
      default -> {
        if (!SYMBOL.matcher(operator).matches() || operands.size() > 2) {
          throw new Unwritable();
        }
        yield operands.size() == 1
            ? layout()
                .operation(
                    types().operator(operator)
                        + " "
                        + layout().operand(exprs.write(first), Form.OPERATOR, false),
                    exprs.type(operation),
                    Form.OPERATOR)
            : binary(operation, negated ? "!" + operator : operator);
      }
    };
  }

  private Term ofUser(Expr.Operation operation, UserOperator operator) {
    if (!operation.operator().equals(operator.name())) {
      throw new Unwritable();
    }
    List<String> parts = new ArrayList<>();
    for (Term operand : exprs.writeAll(operation.operands())) {
      SqlType type = operator.operands().get(parts.size());
      parts.add(
          layout()
              .operand(
                  type.definition() instanceof PseudoType
                      ? operand
                      : types().implicit(operand, type),
                  Form.OPERATOR,
                  false));
    }
    parts.add(
        parts.size() - 1, types().schema().displayName(types().schema().entry(operator.id())));
    return layout().operation(String.join(" ", parts), exprs.type(operation), Form.OPERATOR);
  }

  /// A junction that starts with another of its kind continues that one.
  private List<Term> conditions(Expr.Operation junction) {
    List<Term> terms = new ArrayList<>();
    for (Expr operand : junction.operands()) {
      if (terms.isEmpty()
          && operand instanceof Expr.Operation inner
          && inner.operator().equals(junction.operator())) {
        terms.addAll(conditions(inner));
      } else {
        terms.add(exprs.condition(operand));
      }
    }
    return terms;
  }

  private Term junction(boolean and, List<Term> terms) {
    Form form = and ? Form.AND : Form.OR;
    return terms.size() == 1
        ? terms.getFirst()
        : layout()
            .operation(
                terms.stream()
                    .map(term -> layout().operand(term, form, false))
                    .collect(Collectors.joining(" " + form + " ")),
                SqlType.BOOLEAN,
                form);
  }

  /// The `NOT` of `NOT IN`, `IS NOT TRUE` and the like has the position of its operand.
  private Term not(Expr.Operation not) {
    Expr operand = not.operands().getFirst();
    if (operand.position() == not.position()) {
      if (operand instanceof Expr.Operation inner) {
        return write(inner, true);
      }
      if (operand instanceof Expr.Any any && isAll(any)) {
        return subquery(any, Op.of(any.operator()).negated().symbol(), "ALL");
      }
    }
    return not(exprs.condition(operand));
  }

  private boolean isAll(Expr.Any any) {
    return Spelling.wordAt(exprs.sql, any.position()).isEmpty();
  }

  private Term not(Term operand) {
    return layout()
        .operation("NOT " + layout().operand(operand, Form.NOT, false), SqlType.BOOLEAN, Form.NOT);
  }

  private Term test(Term operand, String words) {
    return layout()
        .operation(
            layout().operand(operand, Form.OPERATOR, true) + " " + words,
            SqlType.BOOLEAN,
            Form.OPERATOR);
  }

  private Term is(Expr left, Expr right, boolean negated) {
    if (right instanceof Expr.Literal(Boolean truth, int _)) {
      return test(
          exprs.condition(left), (negated ? "IS NOT " : "IS ") + (truth ? "TRUE" : "FALSE"));
    }
    Term distinct = compare("IS DISTINCT FROM", left, right);
    return negated ? distinct : not(distinct);
  }

  private Term compare(String symbol, Expr left, Expr right) {
    return compare(symbol, exprs.write(left), exprs.write(right));
  }

  private Term compare(String symbol, Term left, Term right) {
    return infix(
        types().operand(left, right), symbol, types().operand(right, left), SqlType.BOOLEAN);
  }

  private Term infix(Term left, String symbol, Term right, SqlType type) {
    Form form =
        switch (symbol) {
          case "+", "-" -> Form.SUM;
          case "*", "/", "%" -> Form.PRODUCT;
          default -> Form.OPERATOR;
        };
    return layout()
        .operation(
            layout().operand(left, form, true)
                + " "
                + types().operator(symbol, left.type(), right.type())
                + " "
                + layout().operand(right, form, false),
            type,
            form);
  }

  private Term binary(Expr.Operation operation, String symbol) {
    Term left = exprs.write(operation.operands().getFirst());
    Term right = exprs.write(operation.operands().get(1));
    Scalar bound = exprs.meanings.value(operation);
    SqlType type = exprs.type(operation);
    if (COMPARISONS.contains(symbol)) {
      return compare(symbol, left, right);
    }
    if (MATCHES.matcher(symbol).matches() && isText(left)) {
      return match(left, symbol, right);
    }
    if (symbol.equals("||") && type.isString()) {
      return infix(asText(left), symbol, asText(right), SqlType.TEXT);
    }
    if (left.type().isJson() && symbol.matches("->>?|-")) {
      return infix(left, symbol, asText(right), type);
    }
    if (bound == null || bound.args().size() != 2) {
      return infix(left, symbol, right, type);
    }
    if (bound instanceof Scalar.Call call) {
      List<Term> operands = new CallWriter(exprs).arguments(List.of(left, right), call.function());
      return infix(operands.getFirst(), symbol, operands.get(1), type);
    }
    left = types().adopt(left, bound.arg(0).type());
    right = types().adopt(right, bound.arg(1).type());
    return infix(number(left, right, symbol), symbol, number(right, left, symbol), type);
  }

  private Term number(Term term, Term other, String symbol) {
    if (term.type().isNumeric() && other.type().kind() == SqlType.Kind.INTERVAL) {
      return types().implicit(term, SqlType.DOUBLE);
    }
    boolean widens =
        symbol.equals("%")
            && term.type().isInteger()
            && other.type().isInteger()
            && term.type().kind().compareTo(other.type().kind()) < 0;
    return widens ? types().implicit(term, other.type()) : types().operand(term, other);
  }

  private static boolean isText(Term term) {
    return term.isUntyped() || term.type().isString();
  }

  private Term asText(Term term) {
    return isText(term) ? types().implicit(term, SqlType.TEXT) : term;
  }

  /// `char(n)` and `name` have pattern operators of their own.
  private Term subject(Term term) {
    return term.type().kind() == SqlType.Kind.OTHER ? types().based(term) : asText(term);
  }

  private Term match(Term left, String symbol, Term pattern) {
    return infix(
        subject(left),
        symbol,
        isText(left) ? asText(pattern) : types().adopt(pattern, left.type()),
        SqlType.BOOLEAN);
  }

  private Term like(Expr.Operation like, boolean negated) {
    List<Term> terms = exprs.writeAll(like.operands());
    boolean folds = like.operator().equals("ilike");
    if (terms.size() == 2) {
      return match(terms.getFirst(), (negated ? "!~~" : "~~") + (folds ? "*" : ""), terms.get(1));
    }
    Term pattern =
        new Term(
            "like_escape(" + Term.list(List.of(asText(terms.get(1)), asText(terms.get(2)))) + ")",
            SqlType.TEXT,
            Form.CALL);
    return match(terms.getFirst(), (negated ? "!~~" : "~~") + (folds ? "*" : ""), pattern);
  }

  /// The values that read no column form an array if there are several. Each other value is
  /// compared by itself.
  private Term in(List<Expr> operands, boolean negated) {
    if (operands.size() == 1 || operands instanceof Reparsed) {
      throw new Unwritable();
    }
    String symbol = negated ? "<>" : "=";
    Term left = exprs.write(operands.getFirst());
    List<Expr> values = operands.subList(1, operands.size());
    List<Expr> constants = values.stream().filter(this::readsNoColumn).toList();
    List<Term> tests = new ArrayList<>();
    if (constants.size() > 1) {
      List<Term> elements = exprs.writeAll(constants);
      SqlType common = left.type();
      for (Term element : elements) {
        common = Objects.requireNonNullElse(SqlType.unified(common, element.type()), common);
      }
      common = Conversions.common(Rels.concat(List.of(left), elements), common.unconstrained());
      if (common.isArray()) {
        throw new Unwritable();
      }
      tests.add(
          quantified(
              left, symbol, negated, exprs.array(types().unify(elements, common), common.array())));
    }
    for (Expr value : values) {
      if (constants.size() <= 1 || !readsNoColumn(value)) {
        tests.add(compare(symbol, left, exprs.write(value)));
      }
    }
    return tests.stream().reduce((a, b) -> junction(negated, List.of(a, b))).orElseThrow();
  }

  private boolean readsNoColumn(Expr expr) {
    Scalar value = exprs.meanings.value(expr);
    return value != null && Scalars.columns(List.of(value)).isEmpty();
  }

  private Term quantified(Expr.Operation operation) {
    List<Expr> operands = operation.operands();
    Term left = exprs.write(operands.get(1));
    Term array = exprs.write(operands.get(2));
    if (array.isUntyped()) {
      array = types().adopt(array, types().operand(left, array).type().unconstrained().array());
    }
    return quantified(
        left, ExprWriter.word(operands.getFirst()), operation.operator().equals("all"), array);
  }

  private Term quantified(Term left, String symbol, boolean all, Term array) {
    if (!array.type().isArray()) {
      throw new Unwritable();
    }
    Term element = new Term("", array.type().element(), Form.COLUMN);
    SqlType wanted = types().operand(element, left).type();
    return layout()
        .operation(
            layout().operand(types().operand(left, element), Form.QUANTIFIED, true)
                + " "
                + types().operator(symbol, left.type(), element.type())
                + (all ? " ALL (" : " ANY (")
                + types().implicit(array, wanted.array()).text()
                + ")",
            SqlType.BOOLEAN,
            Form.QUANTIFIED);
  }

  /// Writes a comparison with the rows of a subquery.
  Term subquery(Expr.Any any, String symbol, String quantifier) {
    List<SqlType> columns = exprs.meanings.types(any.query().body());
    List<Expr> operands =
        any.operand() instanceof Expr.Operation row && row.operator().equals("row")
            ? row.operands()
            : List.of(any.operand());
    if (operands.size() != columns.size()) {
      throw new Unwritable();
    }
    List<Term> left = new ArrayList<>();
    for (Expr operand : operands) {
      left.add(
          types()
              .operand(exprs.write(operand), new Term("", columns.get(left.size()), Form.COLUMN)));
    }
    return new Term(
        "("
            + (left.size() == 1
                ? layout().operand(left.getFirst(), Form.OPERATOR, true)
                : "(" + Term.list(left) + ")")
            + (symbol.equals("=") && quantifier.equals("ANY")
                ? " IN "
                : " " + symbol + " " + quantifier + " ")
            + exprs.subquery(any.query())
            + ")",
        SqlType.BOOLEAN,
        Form.OPERATOR);
  }
}
