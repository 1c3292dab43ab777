package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Scalar;
import dev.varve.sql.syntax.Expr;
import dev.varve.sql.syntax.TypeName;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;

/// Recognizes the operators that have another meaning for JSON, and rewrites the JSON aggregates.
final class JsonCalls {
  private static final Set<String> AGGREGATES =
      Set.of("json_agg", "jsonb_agg", "json_object_agg", "jsonb_object_agg");

  private JsonCalls() {}

  static boolean isJson(Scalar value) {
    return value.type().kind() == SqlType.Kind.JSON;
  }

  /// Returns whether `||` merges these documents, rather than concatenating their text.
  static boolean merges(List<Scalar> operands) {
    return operands.stream().anyMatch(JsonCalls::isJson)
        && operands.stream().allMatch(JsonCalls::isDocument);
  }

  private static boolean isDocument(Scalar value) {
    if (value instanceof Scalar.Constant(String text, SqlType _)) {
      return text.matches("(?s)\\s*(\\{.*}|\\[.*])\\s*");
    }
    return isJson(value) || Coercion.isUntyped(value);
  }

  static boolean isAggregate(String name) {
    return AGGREGATES.contains(name);
  }

  /// Returns the equivalent `string_agg` of the rows' JSON texts.
  static Expr aggregate(Expr.Call call) {
    int at = call.position();
    boolean object = call.name().contains("object");
    if (call.arguments().size() != (object ? 2 : 1)) {
      throw new SqlException(
          SqlState.UNDEFINED_FUNCTION,
          call.name() + (object ? " takes a key and a value" : " takes one argument"));
    }
    Expr single =
        new Expr.Call(object ? "json_build_object" : "json_build_array", call.arguments(), at);
    Expr inner = shorten("left", shorten("right", cast(single, "text")));
    Expr joined =
        new Expr.Call(
            "string_agg",
            List.of(inner),
            call.distinct(),
            call.order(),
            call.filter(),
            call.over(),
            at);
    Expr opened = concat(new Expr.Literal(object ? "{" : "[", at), joined);
    return cast(concat(opened, new Expr.Literal(object ? "}" : "]", at)), "json");
  }

  private static Expr shorten(String keep, Expr text) {
    return new Expr.Call(
        keep, List.of(text, new Expr.Literal(-1L, text.position())), text.position());
  }

  private static Expr concat(Expr left, Expr right) {
    return new Expr.Operation("||", List.of(left, right), left.position());
  }

  private static Expr cast(Expr value, String type) {
    return new Expr.Cast(value, new TypeName(type, List.of(), value.position()), value.position());
  }
}
