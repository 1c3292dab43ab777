package dev.varve.sql.plan.bind;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.ArrayAccess;
import dev.varve.sql.function.Primitive;
import dev.varve.sql.plan.Rels;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.NumberListType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.hstore.HstoreType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Binds subscripts, slices and field names after a value, for reading and for assignment.
///
/// A step is the operation `field` with a literal name, `subscript` with one operand, or `slice`
/// with two, of which an omitted one is [Expr.Default]. Types other than arrays can have subscripts
/// through the functions `[]` and `[]=`; the latter takes the value, a `text[]` path and the new
/// part.
record Paths(Binder binder, Scope scope) {
  private static final Object OMITTED = "";

  Scalar read(Scalar value, List<Expr> steps) {
    if (steps.isEmpty()) {
      return value;
    }
    checkSubscripts(value, steps);
    int count = value.type().isArray() ? Math.max(1, subscriptCount(steps)) : 1;
    return read(step(value, steps.subList(0, count)), steps.subList(count, steps.size()));
  }

  private static boolean isHstore(Scalar value) {
    return value.type().isSame(HstoreType.HSTORE);
  }

  private static void checkSubscripts(Scalar value, List<Expr> steps) {
    if (isHstore(value) && (subscriptCount(steps) > 1 || isSlice(steps))) {
      throw new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "an hstore takes only one subscript");
    }
  }

  private Scalar step(Scalar value, List<Expr> steps) {
    if (Composites.is(steps.getFirst(), "field")) {
      return Composites.field(value, fieldIndex(value.type(), steps.getFirst()));
    }
    if (!value.type().isArray()) {
      Scalar key = subscript(value.type(), steps.getFirst());
      return value.type().equals(SqlType.NESTED_JSON)
          ? member(value, key, steps.getFirst())
          : registered("[]", value, isHstore(value) ? binder.types.cast(key, SqlType.TEXT) : key);
    }
    if (steps.size() > 1 && value.type().element().equals(SqlType.NESTED_JSON)) {
      throw nestedPosition(steps.get(1));
    }
    // A slice of an `int2vector` is an ordinary array.
    Scalar array =
        isSlice(steps) && value.type().definition() instanceof NumberListType
            ? Scalars.cast(value, value.type().element().array())
            : value;
    List<Scalar> args = Rels.concat(List.of(array), bounds(steps));
    return isSlice(steps)
        ? Scalars.call(
            "slice",
            array.type().base(),
            args,
            a -> ArrayAccess.slice(a.array(0), side(a, 0, a.count()), side(a, 1, a.count())))
        : Scalars.call("element", value.type().element(), args, Primitive.ELEMENT);
  }

  private Scalar member(Scalar nested, Scalar key, Expr step) {
    if (key.type().isNumeric()) {
      throw nestedPosition(step);
    }
    return Scalars.cast(registered("[]", nested, key), SqlType.NESTED_JSON);
  }

  private static SqlException nestedPosition(Expr step) {
    return new SqlException(
            SqlState.DATATYPE_MISMATCH,
            "a value inside a file's list, struct or map is JSON and does not take this subscript;"
                + " write -> with a key, or with a position that counts from 0, as in l[1] -> 0")
        .at(step.position());
  }

  /// Returns `container` with the part at the path replaced.
  Scalar assign(Scalar container, List<Expr> steps, Scalar part) {
    SqlType type = container.type();
    if (steps.isEmpty()) {
      return convert(part, type);
    }
    if (Composites.is(steps.getFirst(), "field")) {
      int index = fieldIndex(type, steps.getFirst());
      RowType row = Composites.rowType(type);
      Scalar field =
          assign(Composites.field(container, index), steps.subList(1, steps.size()), part);
      return Scalars.call(
          "set field " + (index + 1),
          type.unconstrained(),
          List.of(container, field),
          a -> {
            @Nullable Object[] fields =
                a.values()[0] instanceof RowValue old
                    ? old.fields().clone()
                    : new Object[row.fields().size()];
            fields[index] = a.values()[1];
            return new RowValue(row, fields);
          },
          ACCEPTS_NULL);
    }
    if (!type.isArray()) {
      checkSubscripts(container, steps);
      List<Scalar> path =
          steps.stream()
              .map(each -> binder.types.cast(subscript(type, each), SqlType.TEXT))
              .toList();
      Scalar keys =
          Scalars.call("ARRAY", SqlType.TEXT.array(), path, Primitive.ARRAY, ACCEPTS_NULL);
      return registered(
          "[]=", container, keys, convert(part, isHstore(container) ? SqlType.TEXT : type));
    }
    List<Expr> own = steps.subList(0, subscriptCount(steps));
    Scalar replacement =
        assign(step(container, own), steps.subList(own.size(), steps.size()), part);
    boolean slice = isSlice(own);
    return Scalars.call(
        slice ? "set slice" : "set element",
        type.unconstrained(),
        Rels.concat(Rels.concat(List.of(container), bounds(own)), List.of(replacement)),
        a -> replace(a, slice),
        ACCEPTS_NULL);
  }

  private static @Nullable Object replace(Arguments a, boolean slice) {
    int last = a.count() - 1;
    for (int i = 1; i < last; i++) {
      if (a.values()[i] == null) {
        throw new SqlException(
            SqlState.NULL_VALUE_NOT_ALLOWED, "a subscript in an assignment must not be null");
      }
    }
    ArrayValue array = a.values()[0] == null ? ArrayAccess.empty(a.resultType()) : a.array(0);
    if (!slice) {
      return ArrayAccess.withElement(
          array, ArrayAccess.subscripts(a, last), a.values()[last], a.context());
    }
    return a.values()[last] == null
        ? array
        : ArrayAccess.withSlice(
            array, side(a, 0, last), side(a, 1, last), a.array(last), a.context());
  }

  /// The modifiers apply when the whole value is assigned to its column.
  private Scalar convert(Scalar part, SqlType type) {
    if (!Casts.canCast(part.type(), type)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "the target has type " + type + ", but the value has type " + part.type());
    }
    return binder.types.cast(part, type.unconstrained());
  }

  private Scalar registered(String name, Scalar... args) {
    try {
      return new ExprBinder(binder, scope).function(name, new ArrayList<>(List.of(args)));
    } catch (SqlException e) {
      throw e.state() == SqlState.UNDEFINED_FUNCTION ? cannotSubscript(args[0].type()) : e;
    }
  }

  private Scalar subscript(SqlType type, Expr step) {
    if (!Composites.is(step, "subscript") || type.kind() == SqlType.Kind.TEXT) {
      throw cannotSubscript(type);
    }
    return new ExprBinder(binder, scope).bind(operands(step).getFirst());
  }

  private static SqlException cannotSubscript(SqlType type) {
    return new SqlException(
        SqlState.DATATYPE_MISMATCH, "type " + type + " does not support this subscript");
  }

  private static List<Expr> operands(Expr step) {
    return ((Expr.Operation) step).operands();
  }

  private static int fieldIndex(SqlType type, Expr step) {
    String name = (String) requireNonNull(((Expr.Literal) operands(step).getFirst()).value());
    RowType row = Composites.rowType(type);
    int index = row.indexOf(name);
    if (index < 0) {
      throw new SqlException(
              SqlState.UNDEFINED_COLUMN,
              "type "
                  + type
                  + " has no column "
                  + Names.quote(name)
                  + Names.suggest(name, row.fields().stream().map(RowType.Field::name).toList()))
          .at(step.position());
    }
    return index;
  }

  private static int subscriptCount(List<Expr> steps) {
    return (int) steps.stream().takeWhile(step -> !Composites.is(step, "field")).count();
  }

  private static boolean isSlice(List<Expr> steps) {
    return steps.stream().anyMatch(step -> Composites.is(step, "slice"));
  }

  /// Binds one value for each subscript, or two if any is a slice; `[n]` then means `[1:n]`.
  private List<Scalar> bounds(List<Expr> steps) {
    ArrayValue.checkDimensions(steps.size());
    List<Scalar> bounds = new ArrayList<>();
    for (Expr step : steps) {
      if (isSlice(steps) && operands(step).size() == 1) {
        bounds.add(Scalars.ONE);
      }
      for (Expr bound : operands(step)) {
        bounds.add(
            bound instanceof Expr.Default
                ? new Scalar.Constant(OMITTED, SqlType.TEXT)
                : new ExprBinder(binder, scope)
                    .typed(bound, SqlType.INTEGER, "an array subscript"));
      }
    }
    return bounds;
  }

  /// Returns the lower (0) or upper (1) bounds among the arguments before `end`.
  private static @Nullable Integer[] side(Arguments a, int side, int end) {
    @Nullable Integer[] bounds = new Integer[(end - 1) / 2];
    for (int i = 0; i < bounds.length; i++) {
      bounds[i] = a.get(1 + 2 * i + side) instanceof Long bound ? bound.intValue() : null;
    }
    return bounds;
  }
}
