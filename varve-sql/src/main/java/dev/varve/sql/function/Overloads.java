package dev.varve.sql.function;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.Casts;
import dev.varve.sql.type.DataType;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.ObjectIdType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.SqlType.Kind;
import dev.varve.sql.type.cube.CubeType;
import dev.varve.sql.type.hstore.HstoreType;
import dev.varve.sql.type.intarray.IntQuery;
import dev.varve.sql.type.ltree.LtreeType;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses among the signatures of a function, and resolves their placeholders. An argument's type
/// may be [PseudoType#LITERAL].
final class Overloads {
  private static final long IMPOSSIBLE = Integer.MAX_VALUE;

  // The costs of conversions. Widening a number or a date costs 1 to 5.
  private static final long ARRAY = 2;
  private static final long DECLARED = 6;
  private static final long LITERAL_BESIDE_ARRAY = 9;
  private static final long ANY = 10;
  private static final long NARROWING = 20;
  private static final long PARSING = 30;
  private static final long PARSING_AS_ARRAY = 40;

  /// The cost of an operator of an extension's type without an operand of such a type.
  private static final long UNRELATED = 100;

  /// Added for each string that must be parsed and is no literal. PostgreSQL accepts no such call,
  /// so a signature that it does accept always wins.
  private static final long PARSED_VALUE = 1000;

  private Overloads() {}

  /// Returns the position of the signature that needs the least conversion, the first on a tie, or
  /// -1. For an operator, an operand of unknown type is first tried with the other one's type.
  static int choose(List<ScalarFunction> signatures, List<SqlType> arguments, boolean operator) {
    boolean oneUnknown =
        operator
            && arguments.size() == 2
            && isUnknown(arguments.get(0)) != isUnknown(arguments.get(1));
    int best = -1;
    long least = IMPOSSIBLE;
    for (int i = 0; i < signatures.size(); i++) {
      ScalarFunction signature = signatures.get(i);
      if (!signature.accepts(arguments.size())) {
        continue;
      }
      if (oneUnknown) {
        SqlType known = arguments.get(isUnknown(arguments.get(0)) ? 1 : 0);
        if (signature.parameter(0).isSame(known) && signature.parameter(1).isSame(known)) {
          return i;
        }
      }
      long cost = cost(signature, arguments);
      if (operator && hasExtensionType(signature.parameters()) && !hasExtensionType(arguments)) {
        cost += UNRELATED;
      }
      if (cost < least) {
        best = i;
        least = cost;
      }
    }
    return best;
  }

  private static boolean hasExtensionType(List<SqlType> types) {
    for (SqlType type : types) {
      if (type.kind() == Kind.OTHER) {
        DataType definition = (type.isArray() ? type.element() : type).definition();
        if (definition instanceof HstoreType
            || definition instanceof LtreeType
            || definition instanceof CubeType
            || definition == IntQuery.TYPE.definition()) {
          return true;
        }
      }
    }
    return false;
  }

  private static boolean isUnknown(SqlType type) {
    return type.kind() == Kind.NULL || type == PseudoType.LITERAL;
  }

  private static boolean isText(SqlType type) {
    return type.kind() == Kind.TEXT || type == PseudoType.LITERAL;
  }

  private static long cost(ScalarFunction signature, List<SqlType> arguments) {
    long cost = 0;
    boolean generic = false;
    for (int i = 0; i < arguments.size() && cost < IMPOSSIBLE; i++) {
      SqlType from = arguments.get(i);
      SqlType to = signature.parameter(i);
      generic |= to.definition() instanceof PseudoType;
      cost +=
          to == PseudoType.ANY_ARRAY
                  && from == PseudoType.LITERAL
                  && arguments.stream().anyMatch(type -> meetsArrays(signature, type))
              ? LITERAL_BESIDE_ARRAY
              : from == PseudoType.LITERAL ? cost(SqlType.TEXT, to) : costOfValue(from, to);
    }
    return generic && cost < IMPOSSIBLE && element(signature, arguments) == null
        ? IMPOSSIBLE
        : cost;
  }

  private static long costOfValue(SqlType from, SqlType to) {
    long cost = cost(from, to);
    return cost == PARSING || cost == PARSING_AS_ARRAY ? cost + PARSED_VALUE : cost;
  }

  /// Returns whether a literal beside a value is more likely an array than an element. Arrays of
  /// `ltree` have their own tests against an element.
  private static boolean meetsArrays(ScalarFunction signature, SqlType type) {
    return type.isArray()
        && !(type.element().isSame(LtreeType.LTREE) && signature.result().equals(SqlType.BOOLEAN));
  }

  private static long cost(SqlType from, SqlType to) {
    if (from.isSame(to) || from.kind() == Kind.NULL) {
      return 0;
    }
    if (to == PseudoType.ANY_ARRAY) {
      return from.isArray() ? ARRAY : isText(from) ? PARSING_AS_ARRAY : IMPOSSIBLE;
    }
    if (to.kind() == Kind.NULL || to.definition() instanceof PseudoType) {
      return ANY;
    }
    if (from.isArray() && to.isArray()) {
      return cost(from.element(), to.element());
    }
    if ((from.isNumeric() && to.isNumeric()) || (from.isDateTime() && to.isDateTime())) {
      int widening = to.kind() == from.kind() ? 1 : to.kind().compareTo(from.kind());
      return widening > 0
          ? widening
          : from.isInteger() || to.kind() == Kind.TIMESTAMP ? NARROWING : IMPOSSIBLE;
    }
    if (from.isInteger() && to.definition() instanceof ObjectIdType) {
      return DECLARED;
    }
    return Casts.isImplicit(from, to) ? DECLARED : from.isString() ? PARSING : IMPOSSIBLE;
  }

  /// Returns the type for which `anyelement` stands, or null if the arguments do not agree.
  private static @Nullable SqlType element(ScalarFunction signature, List<SqlType> arguments) {
    SqlType element = SqlType.NULL;
    for (int i = 0; i < arguments.size() && element != null; i++) {
      SqlType parameter = signature.parameter(i);
      SqlType given = arguments.get(i);
      if (parameter == PseudoType.ANY_ARRAY && given.isArray()) {
        SqlType part = given.element();
        element =
            SqlType.common(element, part.equals(SqlType.NESTED_JSON) ? part : part.unconstrained());
      } else if (parameter.definition() instanceof PseudoType && !isText(given)) {
        element = SqlType.common(element, given.unconstrained());
      }
    }
    if (element == null) {
      return null;
    }
    List<SqlType> parameters = signature.parameters();
    boolean needsScalar =
        signature.result() == PseudoType.ANY_ARRAY
            || parameters.contains(PseudoType.ANY_ARRAY)
            || parameters.contains(PseudoType.ANY_NON_ARRAY);
    if ((needsScalar && element.isArray())
        || (parameters.contains(PseudoType.ANY_ENUM)
            && !(element.definition() instanceof EnumType))) {
      return null;
    }
    return element.kind() == Kind.NULL ? SqlType.TEXT : element;
  }

  /// Returns a call of a signature that [#choose] accepted.
  static BoundFunction bind(String name, ScalarFunction signature, List<SqlType> given) {
    List<SqlType> arguments =
        given.stream().map(type -> type == PseudoType.LITERAL ? SqlType.TEXT : type).toList();
    boolean unifies = signature.result().kind() == Kind.NULL;
    SqlType result =
        unifies
            ? commonType(name, signature, arguments)
            : resolve(signature.result(), signature, arguments);
    List<SqlType> parameters = new ArrayList<>();
    for (int i = 0; i < arguments.size(); i++) {
      SqlType parameter = signature.parameter(i);
      boolean anyRow =
          parameter.equals(RowType.RECORD) && arguments.get(i).definition() instanceof RowType;
      parameters.add(
          parameter.kind() != Kind.NULL && !anyRow
              ? resolve(parameter, signature, arguments)
              : unifies ? result : arguments.get(i));
    }
    return new BoundFunction(signature, result, parameters, arguments);
  }

  /// Replaces a placeholder with the type that it has in a call.
  static SqlType resolve(SqlType type, ScalarFunction signature, List<SqlType> arguments) {
    if (!(type.definition() instanceof PseudoType)) {
      return type;
    }
    SqlType element = requireNonNull(element(signature, arguments));
    return type == PseudoType.ANY_ARRAY ? element.array() : element;
  }

  /// Text mixed with another type is read as that type, as a quoted literal would be.
  private static SqlType commonType(String name, ScalarFunction function, List<SqlType> arguments) {
    SqlType common = SqlType.NULL;
    for (int i = 0; i < arguments.size(); i++) {
      SqlType next = function.parameter(i).kind() == Kind.NULL ? arguments.get(i) : SqlType.NULL;
      // `nullif` compares as `=` does, so it must not round a decimal or ignore a text's spaces.
      boolean compares = name.equals("nullif") && (next.kind() == Kind.DECIMAL || next.isString());
      SqlType merged = compares ? SqlType.common(common, next) : SqlType.unified(common, next);
      if (merged == null && common.kind() != Kind.TEXT && next.kind() != Kind.TEXT) {
        throw new SqlException(
            SqlState.DATATYPE_MISMATCH, name + " cannot combine " + common + " and " + next);
      }
      common =
          merged != null ? merged : (common.kind() == Kind.TEXT ? next : common).unconstrained();
    }
    return common;
  }
}
