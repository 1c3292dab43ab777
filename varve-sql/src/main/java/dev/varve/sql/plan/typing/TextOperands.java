package dev.varve.sql.plan.typing;

import static dev.varve.sql.type.json.JsonbType.JSONB;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.sql.function.BoundFunction;
import dev.varve.sql.function.Primitive;
import dev.varve.sql.function.ScalarFunction;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.CitextType;
import dev.varve.sql.type.CollatedLike;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.BinaryOperator;

/// The rules for operands of JSON and text types that overloads and casts cannot express.
public final class TextOperands {
  private TextOperands() {}

  /// Removes a cast from `varchar` to `text`, which changes no value. Dumps have one around every
  /// such column, and it would keep an index from matching the application's queries.
  public static Scalar unlabelled(Scalar value) {
    return value.is(Op.CAST)
            && value.type().equals(value.type().unconstrained())
            && (value.type().kind() == SqlType.Kind.TEXT
                || value.type().definition() instanceof CollatedType)
            && value.arg(0).type().isSame(value.type())
            && !Coercion.isUntyped(value.arg(0))
        ? value.arg(0)
        : value;
  }

  public static boolean isJson(Scalar value) {
    return value.type().isJson();
  }

  /// Returns whether `||` merges these documents, rather than concatenating their text.
  public static boolean merges(List<Scalar> operands) {
    boolean binary = operands.stream().anyMatch(operand -> operand.type().isSame(JSONB));
    return operands.stream().anyMatch(TextOperands::isJson)
        && operands.stream().allMatch(operand -> isDocument(operand, binary));
  }

  /// Beside `json`, a literal counts only if it is an array or an object.
  private static boolean isDocument(Scalar value, boolean binary) {
    if (value instanceof Scalar.Constant(String text, SqlType _)) {
      return text.matches("(?s)\\s*(\\{.*}|\\[.*])\\s*") || (binary && isValid(text));
    }
    return isJson(value) || Coercion.isUntyped(value);
  }

  private static boolean isValid(String text) {
    try {
      Json.verbatim(text);
      return true;
    } catch (SqlException _) {
      return false;
    }
  }

  /// Makes JSON's null cast to SQL's, where the target is a number or a boolean.
  static Scalar beforeCast(Scalar value, SqlType target) {
    return value.type().isSame(JSONB)
            && (target.isNumeric() || target.kind() == SqlType.Kind.BOOLEAN)
        ? call("not_json_null", value, JSONB, Primitive.NOT_JSON_NULL)
        : value;
  }

  /// Returns whether an operand makes `LIKE` ignore case.
  public static boolean likeIgnoresCase(Scalar value) {
    return value.type().isSame(CitextType.CITEXT)
        || (value.type().definition() instanceof CollatedType type && type.ignoresCase());
  }

  /// Returns `LIKE` under a collation, for the text, the pattern and the escape.
  public static Scalar like(CollatedType type, Scalar[] operands) {
    return Scalars.call(
        "like",
        SqlType.BOOLEAN,
        List.of(operands),
        a ->
            CollatedLike.matches(
                type, a.get(0).toString(), a.get(1).toString(), a.get(2).toString()));
  }

  /// Starts the flags of a regular expression function on `citext` with `i`.
  public static void addCaseFlag(
      String function, List<Scalar> args, BinaryOperator<Scalar> concatenation) {
    if (args.isEmpty()
        || !args.getFirst().type().isSame(CitextType.CITEXT)
        || !function.matches("regexp_(match|matches|replace|split_to_.*)")) {
      return;
    }
    int flags = function.equals("regexp_replace") ? 3 : 2;
    Scalar flag = new Scalar.Constant("i", SqlType.TEXT);
    if (args.size() == flags) {
      args.add(flag);
    } else if (args.size() == flags + 1 && args.getLast().type().isString()) {
      args.add(concatenation.apply(flag, args.removeLast()));
    }
  }

  /// Returns the text that `LIKE` sees: `char(n)` with its padding, and a character for each byte.
  public static Scalar forLike(Scalar value) {
    if (value.type().kind() == SqlType.Kind.BYTES) {
      return call(
          "characters", value, SqlType.TEXT, a -> new String((byte[]) a.get(0), ISO_8859_1));
    }
    return value.type().isSame(CharType.CHAR)
        ? call("padded", value, SqlType.TEXT, Primitive.PADDED)
        : value;
  }

  private static Scalar call(String name, Scalar value, SqlType result, ScalarFunction.Body body) {
    return new Scalar.Call(
        name, BoundFunction.of(result, List.of(value.type()), body), List.of(value));
  }
}
