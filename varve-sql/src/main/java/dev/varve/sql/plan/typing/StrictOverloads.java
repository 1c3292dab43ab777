package dev.varve.sql.plan.typing;

import static java.util.Objects.requireNonNullElse;

import dev.varve.sql.type.CastContext;
import dev.varve.sql.type.EnumType;
import dev.varve.sql.type.NameType;
import dev.varve.sql.type.PseudoType;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Types;
import dev.varve.sql.type.range.RangeType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// PostgreSQL's choice among the signatures of a built-in function or operator.
///
/// @param types those of the arguments; [PseudoType#LITERAL] takes its type from the choice, and
///   [SqlType#NULL] fits every parameter
record StrictOverloads(StrictCasts casts, List<SqlType> types, boolean operator) {
  /// Returns how many of the parameter lists remain: none if the call fits none, and several if it
  /// is ambiguous.
  int choose(List<List<String>> candidates) {
    List<List<String>> left = candidates.stream().filter(each -> accepts(each, types)).toList();
    List<SqlType> known = types.stream().filter(type -> !type.equals(PseudoType.LITERAL)).toList();
    // Varve's result types differ too often for a tie between known types to mean anything.
    if (left.size() < 2
        || known.size() == types.size()
        || types.contains(SqlType.NULL)
        || (operator
            && known.size() == 1
            && left.contains(Collections.nCopies(2, StrictCasts.nameOf(known.getFirst()))))) {
      return Math.min(1, left.size());
    }
    left = best(left, String::equals);
    left =
        best(
            left,
            (given, wanted) ->
                given.equals(wanted)
                    || (Signatures.isPreferred(wanted)
                        && Signatures.category(wanted) == Signatures.category(given)));
    left = byCategory(left);
    if (left.size() > 1 && !known.isEmpty() && known.stream().allMatch(known.getFirst()::isSame)) {
      List<SqlType> alike = Collections.nCopies(types.size(), known.getFirst());
      return left.stream().filter(each -> accepts(each, alike)).count() == 1 ? 1 : left.size();
    }
    return left.size();
  }

  /// Keeps the candidates with the most typed arguments that pass a test.
  private List<List<String>> best(List<List<String>> candidates, BiPredicate<String, String> test) {
    ToLongFunction<List<String>> score =
        each ->
            IntStream.range(0, types.size())
                .filter(
                    i ->
                        test.test(
                            requireNonNullElse(StrictCasts.nameOf(types.get(i)), ""), each.get(i)))
                .count();
    long most = candidates.stream().mapToLong(score).max().orElse(0);
    return candidates.stream().filter(each -> score.applyAsLong(each) == most).toList();
  }

  /// A literal is a string if any candidate takes one, and otherwise of the category on which all
  /// agree.
  private List<List<String>> byCategory(List<List<String>> candidates) {
    List<List<String>> left = new ArrayList<>(candidates);
    for (int i = 0; i < types.size(); i++) {
      int at = i;
      if (types.get(at).equals(PseudoType.LITERAL)) {
        List<String> wanted = candidates.stream().map(each -> each.get(at)).toList();
        List<Character> categories = wanted.stream().map(Signatures::category).distinct().toList();
        if (categories.size() > 1 && !categories.contains('S')) {
          return candidates;
        }
        char category = categories.size() > 1 ? 'S' : categories.getFirst();
        boolean prefers =
            wanted.stream()
                .anyMatch(
                    type -> Signatures.category(type) == category && Signatures.isPreferred(type));
        left.removeIf(
            each ->
                Signatures.category(each.get(at)) != category
                    || (prefers && !Signatures.isPreferred(each.get(at))));
      }
    }
    return left.isEmpty() ? candidates : left;
  }

  private boolean accepts(List<String> parameters, List<SqlType> given) {
    List<SqlType> equal = new ArrayList<>(0);
    List<SqlType> compatible = new ArrayList<>(0);
    for (int i = 0; i < given.size(); i++) {
      SqlType type = given.get(i);
      String wanted = parameters.get(i);
      if (Polymorphism.isUnknown(type) || wanted.equals("any")) {
        continue;
      }
      if (wanted.startsWith("any")) {
        SqlType element = elementOf(type, wanted);
        if (element == null) {
          return false;
        }
        (wanted.startsWith("anycompatible") ? compatible : equal).add(element);
      } else if (!converts(type, wanted)) {
        return false;
      }
    }
    boolean needsEnum = parameters.contains("anyenum");
    boolean needsScalar = parameters.contains("anycompatiblearray");
    return (!needsEnum || !equal.isEmpty() || given.contains(SqlType.NULL))
        && equal.stream().allMatch(each -> isSame(each, equal.getFirst()))
        && compatible.stream()
            .allMatch(
                each ->
                    !(needsScalar && each.isArray())
                        && (casts.converts(each, compatible.getFirst(), CastContext.IMPLICIT)
                            || casts.converts(compatible.getFirst(), each, CastContext.IMPLICIT)));
  }

  private static boolean isSame(SqlType a, SqlType b) {
    String name = StrictCasts.nameOf(a);
    return a.isSame(b)
        || (name != null && name.equals(StrictCasts.nameOf(b)))
        || (a.definition() instanceof RowType && b.definition() instanceof RowType);
  }

  /// Returns the type for which a placeholder's family stands, or null if the argument does not fit
  /// it.
  private static @Nullable SqlType elementOf(SqlType type, String placeholder) {
    RangeType range = RangeType.of(type);
    return switch (placeholder.replace("compatible", "")) {
      case "anyarray" -> type.isArray() ? type.element() : null;
      case "anynonarray" -> type.isArray() ? null : type;
      case "anyenum" -> type.definition() instanceof EnumType ? type : null;
      case "anyrange", "anymultirange" ->
          range != null && (type.definition() instanceof RangeType) != placeholder.contains("multi")
              ? range.element()
              : null;
      default -> type;
    };
  }

  private boolean converts(SqlType type, String wanted) {
    if (wanted.equals("record")) {
      return type.definition() instanceof RowType;
    }
    String name = wanted.replace("[]", "");
    SqlType target =
        name.equals("char") ? NameType.BYTE : Signatures.hasType(name) ? Types.find(name) : null;
    return target != null
        && casts.converts(
            type, name.equals(wanted) ? target : target.array(), CastContext.IMPLICIT);
  }
}
