package dev.varve.sql.plan.deparse;

import dev.varve.sql.catalog.StoredQuery;
import dev.varve.sql.catalog.UserCollation;
import dev.varve.sql.function.FunctionRegistry;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.bind.Meanings;
import dev.varve.sql.plan.deparse.Term.Form;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.syntax.Spelling;
import dev.varve.sql.type.Collation;
import dev.varve.sql.type.ObjectId;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// Writes expressions. Operators and calls have writers of their own.
final class ExprWriter {
  final String sql;
  final Meanings meanings;
  final FunctionRegistry functions;
  final Conversions types;
  final Layout layout;
  final Aliases aliases = new Aliases();

  ExprWriter(String sql, Meanings meanings, FunctionRegistry functions, Conversions types) {
    this.sql = sql;
    this.meanings = meanings;
    this.functions = functions;
    this.types = types;
    layout = types.layout();
  }

  List<Term> writeAll(List<Expr> exprs) {
    return exprs.stream().map(this::write).toList();
  }

  Term condition(Expr expr) {
    return types.adopt(write(expr), SqlType.BOOLEAN);
  }

  Term write(Expr expr) {
    return switch (expr) {
      case Expr.Literal e -> literal(e);
      case Expr.ColumnName e -> column(e);
      case Expr.Cast e -> cast(e);
      case Expr.Case e -> choice(e);
      case Expr.Call e -> new CallWriter(this).write(e);
      case Expr.Operation e -> operation(e);
      case Expr.Subquery e -> new Term(subquery(e.query()), type(e), Form.OPERATOR);
      case Expr.Exists e ->
          new Term("(EXISTS " + subquery(e.query()) + ")", SqlType.BOOLEAN, Form.OPERATOR);
      case Expr.Any e -> new OperatorWriter(this).subquery(e, e.operator(), "ANY");
      case Expr.Star e when e.table() != null && meanings.value(e) instanceof Scalar.Parameter ->
          new Term(Spelling.name(e.table()) + ".*", type(e), Form.COLUMN);
      case Expr.Star e when e.table() != null -> wholeRow(e.table(), e);
      default -> throw new Unwritable();
    };
  }

  /// Returns the type that the binder found, or the type of `NULL`.
  SqlType type(Expr expr) {
    Scalar value = meanings.value(expr);
    return value == null ? SqlType.NULL : value.type();
  }

  String subquery(Query query) {
    return "(" + new QueryWriter(this, List.of(), false).write(query) + ")";
  }

  private Term literal(Expr.Literal literal) {
    Object value = literal.value();
    if (value == null || value instanceof String) {
      return Conversions.untyped(isObjectName(literal) ? contents(literal) : (String) value);
    }
    return types.constant(
        value,
        value instanceof Long n && n == n.intValue() ? SqlType.INTEGER : Values.typeOf(value));
  }

  private Term column(Expr.ColumnName name) {
    Meanings.Source source = meanings.column(name);
    if (source != null) {
      return aliases.column(source);
    }
    Scalar value = meanings.value(name);
    if (value != null && Scalars.any(value, Scalar.Parameter.class::isInstance)) {
      String qualifier = name.table() == null ? "" : Spelling.name(name.table()) + ".";
      return new Term(
          qualifier + Spelling.name(name.name()),
          value.type(),
          Form.COLUMN); // A routine's variable.
    }
    if (value instanceof Var) {
      return new Term(aliases.table(name.name()), value.type(), Form.COLUMN);
    }
    return name.name().matches("current_time|localtime|user|current_role")
        ? new Term(name.name().toUpperCase(Locale.ROOT), type(name), Form.CLOSED)
        : wholeRow(name.name(), name);
  }

  private Term wholeRow(String table, Expr expr) {
    return new Term(aliases.table(table) + ".*", type(expr), Form.COLUMN);
  }

  private Term cast(Expr.Cast cast) {
    SqlType type = type(cast);
    if (meanings.value(cast) instanceof Scalar.Constant(ObjectId _, SqlType _)
        && cast.operand() instanceof Expr.Literal name
        && meanings.binding(name.position()) != null) {
      return objectName(name, type);
    }
    if (cast.operand() instanceof Expr.Call clock
        && clock.position() == cast.position()
        && !cast.type().arguments().isEmpty()) {
      return new Term(
          clock.name().toUpperCase(Locale.ROOT) + "(" + cast.type().arguments().getFirst() + ")",
          type,
          Form.CLOSED);
    }
    if (cast.operand() instanceof Expr.Operation array
        && array.operator().equals("array")
        && type.isArray()
        && type.domain() == null) {
      return castArray(array, type);
    }
    return types.cast(write(cast.operand()), type);
  }

  /// Writes a literal that names a table or type, with the name that finds it now.
  Term objectName(Expr.Literal literal, SqlType type) {
    return new Term(
        Conversions.quote(contents(literal)) + "::" + types.name(type), type, Form.CONSTANT);
  }

  /// A literal that the parser has made up may share the position of another name.
  private boolean isObjectName(Expr.Literal literal) {
    StoredQuery.Binding binding = meanings.binding(literal.position());
    return binding != null
        && binding
            .mentions()
            .contains(new StoredQuery.Mention(literal.position(), StoredQuery.Form.LITERAL));
  }

  private String contents(Expr.Literal literal) {
    StoredQuery.Binding binding = meanings.binding(literal.position());
    return binding == null || binding.id() == 0
        ? word(literal)
        : types.schema().displayName(types.schema().entry(binding.id()));
  }

  private Term castArray(Expr.Operation array, SqlType type) {
    List<Term> elements = new ArrayList<>();
    for (Expr element : array.operands()) {
      if (element instanceof Expr.Operation inner && inner.operator().equals("array")) {
        elements.add(castArray(inner, type));
      } else {
        Term term = write(element);
        elements.add(types.cast(term, term.type().isArray() ? type : type.element()));
      }
    }
    return array(elements, type);
  }

  Term array(List<Term> elements, SqlType type) {
    return new Term(
        "ARRAY[" + Term.list(elements) + "]" + (elements.isEmpty() ? "::" + types.name(type) : ""),
        type,
        Form.CLOSED);
  }

  private Term choice(Expr.Case choice) {
    layout.indent += Layout.STEP / 2;
    Term operand =
        choice.operand() == null ? null : types.adopt(write(choice.operand()), SqlType.TEXT);
    List<Term> results = new ArrayList<>(writeAll(choice.results()));
    results.add(write(choice.otherwise()));
    // The type of ELSE counts first.
    SqlType type =
        Conversions.common(Rels.concat(List.of(results.getLast()), results), type(choice));
    results = types.unify(results, type);
    StringBuilder text = new StringBuilder(operand == null ? "CASE" : "CASE " + operand.text());
    for (int i = 0; i < choice.conditions().size(); i++) {
      Term test = write(choice.conditions().get(i));
      if (test.isUntyped()) {
        test = operand == null ? types.adopt(test, SqlType.BOOLEAN) : types.operand(test, operand);
      }
      text.append(layout.line(0) + "WHEN " + test.text() + " THEN " + results.get(i).text());
    }
    text.append(layout.line(0) + "ELSE " + results.getLast().text());
    layout.indent -= Layout.STEP / 2;
    return new Term(layout.line(0) + text + layout.line(0) + "END", type, Form.CLOSED);
  }

  private Term operation(Expr.Operation operation) {
    List<Expr> operands = operation.operands();
    return switch (operation.operator()) {
      case "array" -> {
        List<Term> elements = writeAll(operands);
        if (!type(operation).isArray()) {
          throw new Unwritable();
        }
        boolean nested = elements.stream().anyMatch(element -> element.type().isArray());
        SqlType part =
            nested ? type(operation) : Conversions.common(elements, type(operation).element());
        yield array(types.unify(elements, part), part.array());
      }
      case "array query" ->
          new Term(
              "ARRAY" + subquery(((Expr.Subquery) operands.getFirst()).query()),
              type(operation),
              Form.OPERATOR);
      case "row" ->
          new Term("ROW(" + Term.list(writeAll(operands)) + ")", type(operation), Form.CLOSED);
      case "path" -> path(operation);
      case "collate" -> {
        Term value = types.adopt(write(operands.getFirst()), SqlType.TEXT);
        Collation named = Collation.of(type(operation));
        String name =
            named == null || named.isByCodePoint()
                ? Spelling.name(
                    Collation.named(word(operands.get(2))) == null ? "C" : word(operands.get(2)))
                : UserCollation.displayName(types.schema(), named);
        yield new Term("(" + value.text() + " COLLATE " + name + ")", value.type(), Form.OPERATOR);
      }
      case "variadic" -> prefixed("VARIADIC ", write(operands.getFirst()));
      case "=>" ->
          prefixed(Spelling.name(word(operands.getFirst())) + " => ", write(operands.get(1)));
      default -> new OperatorWriter(this).write(operation);
    };
  }

  private static Term prefixed(String prefix, Term value) {
    return new Term(prefix + value.text(), SqlType.NULL, Form.CLOSED);
  }

  /// Returns a word that the parser keeps as a literal.
  static String word(Expr literal) {
    return String.valueOf(((Expr.Literal) literal).value());
  }

  private Term path(Expr.Operation path) {
    Term value = write(path.operands().getFirst());
    StringBuilder text = new StringBuilder(value.text());
    for (int i = 1; i < path.operands().size(); i++) {
      Expr.Operation step = (Expr.Operation) path.operands().get(i);
      boolean field = step.operator().equals("field");
      if (i == 1 && (field || value.form() != Form.COLUMN)) {
        text.insert(0, '(').append(')');
      }
      text.append(
          field
              ? "." + Spelling.name(word(step.operands().getFirst()))
              : step.operands().stream()
                  .map(e -> e instanceof Expr.Default ? "" : subscript(write(e), value))
                  .collect(Collectors.joining(":", "[", "]")));
    }
    return new Term(text.toString(), type(path), Form.CLOSED);
  }

  private String subscript(Term index, Term container) {
    return types.adopt(index, container.type().isArray() ? SqlType.INTEGER : SqlType.TEXT).text();
  }
}
