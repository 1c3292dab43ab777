package dev.varve.sql.plan.bind;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static dev.varve.sql.plan.Scalars.call;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.catalog.UserTypes;
import dev.varve.sql.function.Primitive;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.plan.Subquery;
import dev.varve.sql.plan.Var;
import dev.varve.sql.plan.compose.Relation;
import dev.varve.sql.plan.typing.Coercion;
import dev.varve.sql.plan.typing.FigureOperands;
import dev.varve.sql.plan.typing.OpenLiterals;
import dev.varve.sql.plan.typing.SearchOperators;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Query;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds the construction of arrays and rows, and access to their parts. Each becomes a call of a
/// function that has no name in the registry.
record Composites(Binder binder, Scope scope) {
  /// Binds one of the operations that `CompositeParser` produces; returns null for any other.
  @Nullable Scalar bind(Expr.Operation operation) {
    String operator = operation.operator();
    List<Expr> operands = operation.operands();
    return switch (operator) {
      case "array" -> array(operands, null);
      case "array query" -> arrayOf(((Expr.Subquery) operands.getFirst()).query());
      case "row" -> row(operands);
      case "path" ->
          new Paths(binder, scope)
              .read(exprs().bind(operands.getFirst()), operands.subList(1, operands.size()));
      case "assign" ->
          new Paths(binder, scope)
              .assign(
                  exprs().bind(operands.getFirst()),
                  operands.subList(2, operands.size()),
                  exprs().bind(operands.get(1)));
      case "any", "all" ->
          quantified(
              operator.equals("all"),
              new Name(
                  operation.schema(),
                  (String) requireNonNull(((Expr.Literal) operands.getFirst()).value()),
                  operation.schema() == null ? -1 : operation.position()),
              operands.get(1),
              operands.get(2));
      default -> null;
    };
  }

  private ExprBinder exprs() {
    return new ExprBinder(binder, scope);
  }

  static boolean is(Expr expr, String operator) {
    return expr instanceof Expr.Operation operation && operation.operator().equals(operator);
  }

  /// Binds `ARRAY[...]`.
  ///
  /// @param declared the array type to which it is cast, which then decides the elements' type
  Scalar array(List<Expr> operands, @Nullable SqlType declared) {
    List<Scalar> values = new ArrayList<>();
    for (Expr operand : operands) {
      values.add(
          is(operand, "array")
              ? array(((Expr.Operation) operand).operands(), declared)
              : exprs().bind(operand));
    }
    if (values.isEmpty() && declared == null) {
      throw new SqlException(
          SqlState.INDETERMINATE_DATATYPE,
          "cannot determine the type of an empty array; cast it, as in ARRAY[]::integer[]");
    }
    boolean nested = values.stream().anyMatch(value -> value.type().isArray());
    if (declared == null) {
      binder.strict.common(values, "ARRAY");
    }
    SqlType common =
        declared == null
            ? Coercion.common(binder.types.keepingText(values), "ARRAY")
            : nested ? declared : declared.element();
    SqlType part = common.kind() == SqlType.Kind.NULL ? SqlType.TEXT : common.unconstrained();
    values.replaceAll(value ->
        declared == null
            ? binder.types.cast(value, part)
            : binder.types.castExplicitly(value, part));
    SqlType type = part.array();
    return call(
        "ARRAY", type, values, part.isArray() ? Primitive.STACK : Primitive.ARRAY, ACCEPTS_NULL);
  }

  private Scalar arrayOf(Query query) {
    Relation rows = exprs().subquery(query, 1);
    Relation typed =
        rows.columns().getFirst().type().kind() == SqlType.Kind.NULL
            ? rows.cast(List.of(SqlType.TEXT))
            : rows;
    return new Subquery(Subquery.Kind.ARRAY, typed.plan(), typed.columns(), Op.EQ, List.of());
  }

  private Scalar row(List<Expr> operands) {
    List<Scalar> values = values(operands);
    return row(IntStream.rangeClosed(1, values.size()).mapToObj(i -> "f" + i).toList(), values);
  }

  /// Binds the operands of a row constructor, with `*` expanded.
  List<Scalar> values(List<Expr> operands) {
    List<Scalar> values = new ArrayList<>();
    for (Expr written : operands) {
      Expr operand = new VariableBinder(binder).expanded(written, scope);
      if (operand instanceof Expr.Star star) {
        scope.expand(star).forEach(field -> values.add(scope.mention(field, star.position())));
      } else if (is(operand, "fields")) {
        values.addAll(fields(exprs().bind(((Expr.Operation) operand).operands().getFirst())));
      } else {
        values.add(exprs().bind(operand));
      }
    }
    return values;
  }

  static Scalar row(List<String> names, List<Scalar> values) {
    Binder.checkWidth(values.size(), -1);
    return Scalars.row(names, values);
  }

  /// Binds a table's name as a value. The row is null where an outer join found no match.
  Scalar wholeRow(List<Scope.Field> named, int position) {
    List<Scope.Field> fields = current(named);
    List<Scalar> values =
        fields.stream().<Scalar>map(field -> scope.mention(field, position)).toList();
    RowType type = typeOf(fields);
    boolean optional =
        !fields.isEmpty() && fields.stream().allMatch(field -> field.column().isInOptionalRow());
    Scalar row =
        call(
            fields.isEmpty() ? "ROW" : fields.getFirst().table(),
            type.type(),
            values,
            a ->
                optional && Arrays.stream(a.values()).allMatch(Objects::isNull)
                    ? null
                    : new RowValue(type, a.values()),
            ACCEPTS_NULL);
    Var presence = fields.isEmpty() ? null : fields.getFirst().presence();
    if (presence == null) {
      return row;
    }

    return Scalars.when(presence, row, new Scalar.Constant(null, row.type()));
  }

  /// A view sees a table's columns as they were, but its whole row as it is now.
  private List<Scope.Field> current(List<Scope.Field> fields) {
    Scope.Field first = fields.isEmpty() ? null : fields.getFirst();
    Relation now =
        first == null || first.scan() == null ? null : binder.reshaped.get(first.column());
    if (first == null || now == null) {
      return fields;
    }
    if (binder.view == 0) {
      binder.reshapedRows.add(requireNonNull(first.scan()).table().id());
    }
    if (first.column().isPadded()) {
      now.columns().forEach(Var::markNullable);
    }
    Var presence = first.presence();
    return Scope.fields(first.table(), now).stream()
        .filter(Scope.Field::isInStar)
        .map(field -> presence == null ? field : field.presentIf(presence))
        .toList();
  }

  /// All the columns of a table make a value of its row type.
  private static RowType typeOf(List<Scope.Field> fields) {
    Table table = fields.isEmpty() ? null : fields.getFirst().column().table();
    boolean whole = table != null && !table.isVirtual() && table.columns().size() == fields.size();
    for (int i = 0; whole && i < fields.size(); i++) {
      Var column = fields.get(i).column();
      whole =
          column.table() == table
              && column.ordinal() == i
              && requireNonNull(table).columns().get(i).name().equals(fields.get(i).name());
    }
    return whole
        ? rowType(UserTypes.of(requireNonNull(table)))
        : RowType.anonymous(
            fields.stream().map(Scope.Field::name).toList(),
            fields.stream().map(field -> field.column().type()).toList());
  }

  static RowType rowType(SqlType type) {
    if (type.definition() instanceof RowType row) {
      return row;
    }
    throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "type " + type + " is not composite");
  }

  /// Returns all fields of a row.
  static List<Scalar> fields(Scalar row) {
    return IntStream.range(0, rowType(row.type()).fields().size())
        .mapToObj(i -> field(row, i))
        .toList();
  }

  static Scalar field(Scalar row, int index) {
    RowType.Field field = rowType(row.type()).fields().get(index);
    return call(
        "field " + (index + 1),
        field.type(),
        List.of(row),
        a -> ((RowValue) a.get(0)).fields()[index]);
  }

  /// Binds `IS NULL` or `IS NOT NULL`. A row is null if all its fields are, and not null if none
  /// is.
  static Scalar nullTest(Scalar value, boolean negated) {
    if (!(value.type().definition() instanceof RowType)) {
      return negated
          ? Scalars.not(Scalars.test(Op.IS_NULL, value))
          : Scalars.test(Op.IS_NULL, value);
    }
    return call(
        negated ? "IS NOT NULL" : "IS NULL",
        SqlType.BOOLEAN,
        List.of(value),
        a ->
            a.values()[0] instanceof RowValue row
                ? Arrays.stream(row.fields()).allMatch(field -> (field == null) != negated)
                : !negated,
        ACCEPTS_NULL);
  }

  static boolean isConstructor(Scalar value) {
    return value instanceof Scalar.Call call && call.name().equals("ARRAY");
  }

  private static boolean isListOfConstants(Scalar array) {
    return array instanceof Scalar.Call call
        && call.name().equals("ARRAY")
        && !call.args().isEmpty()
        && call.args().stream()
            .allMatch(each -> each instanceof Scalar.Constant && !each.type().isArray());
  }

  /// Binds `value operator ANY (array)`, or the same with `ALL`.
  private Scalar quantified(boolean all, Name symbol, Expr left, Expr right) {
    String operator = symbol.text();
    Scalar value = exprs().bind(left);
    Scalar array = OpenLiterals.toward(exprs().bind(right), SqlType.DOUBLE.array());
    if (array.type().isArray()) {
      List<Scalar> pair =
          List.of(
              Scalars.placeholder(0, value.type()), Scalars.placeholder(1, array.type().element()));
      if (new UserOperations(binder, scope).concern(symbol, List.of(value, pair.getLast()))) {
        return quantified(all, value, array, exprs().written(symbol, pair));
      }
    }
    binder.strict.quantified(operator, value, array);
    boolean identifier = Coercion.isSystemName(value);
    if (Coercion.isUntyped(array) || array.type().kind() == SqlType.Kind.TEXT) {
      array =
          binder.types.cast(
              array,
              (identifier ? SqlType.TEXT : SearchOperators.rightType(operator, value.type()))
                  .array());
    }
    if (!array.type().isArray()) {
      throw new SqlException(SqlState.WRONG_OBJECT_TYPE, "ANY and ALL need an array or a subquery");
    }
    SqlType element = array.type().element().unconstrained();
    value = binder.types.adopt(value, element);
    if (operator.equals(all ? "<>" : "=")
        && isListOfConstants(array)
        && value.type().isSame(element)
        && !FigureOperands.isFigure(value)) {
      // This is how a dump spells IN, and a partial index must match either spelling.
      List<Scalar> values =
          binder.types.comparable(Rels.concat(List.of(value), array.args()), "ANY");
      Scalar in = new Scalar.Apply(values.size() == 2 ? Op.EQ : Op.IN, values, SqlType.BOOLEAN);
      return all ? Scalars.not(in) : in;
    }
    Scalar test =
        exprs()
            .operator(
                operator,
                Scalars.placeholder(
                    0, identifier && element.isSame(SqlType.TEXT) ? element : value.type()),
                Scalars.placeholder(1, element));
    return quantified(all, value, array, test);
  }

  private static Scalar quantified(boolean all, Scalar value, Scalar array, Scalar test) {
    if (!test.type().isSame(SqlType.BOOLEAN)) {
      throw new SqlException(
          SqlState.WRONG_OBJECT_TYPE, "ANY and ALL need an operator that yields boolean");
    }
    Scalar any = Scalars.test(Op.ANY, value, array, all ? Scalars.not(test) : test);
    return all ? Scalars.not(any) : any;
  }

  /// Converts a table's row by its column names if the type is that of an ancestor. Returns any
  /// other value as it is.
  static Scalar asAncestor(Schema schema, Scalar value, SqlType type) {
    if (!(type.definition() instanceof RowType target
        && value.type().definition() instanceof RowType source)) {
      return value;
    }
    Table ancestor = schema.findTable(UserTypes.id(type));
    if (ancestor == null
        || schema.descendants(ancestor).stream()
            .noneMatch(each -> each.id() == UserTypes.id(value.type()))) {
      return value;
    }
    int[] positions =
        target.fields().stream().mapToInt(field -> source.indexOf(field.name())).toArray();
    return call(
        "row of " + ancestor.name(),
        type,
        List.of(value),
        a ->
            new RowValue(
                target,
                Arrays.stream(positions)
                    .mapToObj(i -> ((RowValue) a.get(0)).fields()[i])
                    .toArray()));
  }
}
