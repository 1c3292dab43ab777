package dev.varve.sql.plan.typing;

import dev.varve.sql.catalog.Routine;
import dev.varve.sql.syntax.RoutineCommand;
import dev.varve.sql.type.Casts;
import dev.varve.sql.type.RowType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.IntPredicate;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Chooses among the users' routines of one name, by PostgreSQL's rules.
///
/// @param types those of the arguments; a quoted literal has `PseudoType.LITERAL`
/// @param names those of the last arguments
/// @param packed whether the last argument is marked `VARIADIC`
public record RoutineOverloads(List<SqlType> types, List<String> names, boolean packed) {
  /// A routine that takes the arguments.
  ///
  /// @param positions the parameter of each argument
  /// @param wanted the type to which each argument converts, which may be a placeholder
  /// @param packs whether the arguments of the last parameter form an array
  public record Match(
      Routine routine, List<Integer> positions, List<SqlType> wanted, boolean packs) {}

  /// Returns the best candidates, of which there are several if the call is ambiguous.
  ///
  /// @param converts says whether the argument at a position converts to a type by other rules
  public List<Match> choose(List<Routine> candidates, BiPredicate<Integer, SqlType> converts) {
    List<Match> matches = new ArrayList<>();
    for (Routine routine : candidates) {
      Match match = place(routine);
      if (match != null && accepts(match, converts)) {
        matches.add(match);
      }
    }
    matches =
        best(
            matches,
            match ->
                count(
                    i ->
                        !isUnknown(i)
                            && Routine.oid(types.get(i)) == Routine.oid(match.wanted.get(i))));
    matches = best(matches, match -> count(i -> isExact(match, i)));
    matches =
        best(
            matches,
            match ->
                count(
                    i -> !isUnknown(i) && (isExact(match, i) || isPreferred(match.wanted.get(i)))));
    matches = best(matches, match -> count(i -> isUnknown(i) && match.wanted.get(i).isString()));
    List<Match> left = matches;
    matches =
        best(
            matches,
            match ->
                count(
                    i ->
                        isUnknown(i)
                            && isPreferred(match.wanted.get(i))
                            && left.stream()
                                .allMatch(
                                    other ->
                                        SqlType.common(other.wanted.get(i), match.wanted.get(i))
                                            != null)));
    List<SqlType> known =
        types.stream().filter(type -> !Polymorphism.isUnknown(type)).distinct().toList();
    matches =
        best(
            matches,
            match ->
                count(
                    i ->
                        isUnknown(i)
                            && known.size() == 1
                            && isImplicit(known.getFirst(), match.wanted.get(i))));
    return matches.stream().map(Match::wanted).distinct().count() > 1
        ? matches
        : best(matches, match -> match.packs ? 0 : 1);
  }

  private boolean isExact(Match match, int argument) {
    return !isUnknown(argument) && types.get(argument).isSame(match.wanted.get(argument));
  }

  private boolean isUnknown(int argument) {
    return Polymorphism.isUnknown(types.get(argument));
  }

  private int count(IntPredicate test) {
    return (int) IntStream.range(0, types.size()).filter(test).count();
  }

  private static List<Match> best(List<Match> matches, ToIntFunction<Match> score) {
    if (matches.size() < 2) {
      return matches;
    }
    int most = matches.stream().mapToInt(score).max().orElse(0);
    return matches.stream().filter(match -> score.applyAsInt(match) == most).toList();
  }

  private static boolean isPreferred(SqlType type) {
    return type.equals(SqlType.TEXT)
        || type.equals(SqlType.DOUBLE)
        || type.kind() == SqlType.Kind.TIMESTAMPTZ;
  }

  private @Nullable Match place(Routine routine) {
    List<Routine.Parameter> parameters = routine.passed();
    int last = parameters.size() - 1;
    boolean variadic = last >= 0 && parameters.getLast().mode() == RoutineCommand.Mode.VARIADIC;
    boolean packs = variadic && !packed && names.isEmpty() && types.size() > last;
    List<String> declared = parameters.stream().map(Routine.Parameter::name).toList();
    List<Integer> positions = new ArrayList<>();
    List<SqlType> wanted = new ArrayList<>();
    for (int i = 0; i < types.size(); i++) {
      int named = i - (types.size() - names.size());
      int at = named >= 0 ? declared.indexOf(names.get(named)) : packs ? Math.min(i, last) : i;
      if (at < 0
          || at > last
          || (!packs && positions.contains(at))
          || (variadic && at == last && !packs && !packed)) {
        return null;
      }
      positions.add(at);
      SqlType type = parameters.get(at).type();
      wanted.add(packs && at == last ? Polymorphism.elementOf(type) : type);
    }
    boolean complete =
        IntStream.rangeClosed(0, last)
            .allMatch(at -> positions.contains(at) || parameters.get(at).initial() != null);
    return complete ? new Match(routine, positions, wanted, packs) : null;
  }

  private boolean accepts(Match match, BiPredicate<Integer, SqlType> converts) {
    Polymorphism placeholders = new Polymorphism();
    for (int i = 0; i < types.size(); i++) {
      SqlType wanted = match.wanted.get(i);
      boolean fits =
          Polymorphism.isPlaceholder(wanted)
              ? placeholders.add(wanted, types.get(i))
              : isUnknown(i) || isImplicit(types.get(i), wanted) || converts.test(i, wanted);
      if (!fits) {
        return false;
      }
    }
    return true;
  }

  /// Returns whether an argument of one type fits a parameter of another.
  public static boolean isImplicit(SqlType from, SqlType to) {
    if (from.isArray() && to.isArray()) {
      return isImplicit(from.element(), to.element());
    }
    if ((from.isNumeric() && to.isNumeric()) || (from.isDateTime() && to.isDateTime())) {
      return from.kind().compareTo(to.kind()) <= 0;
    }
    return from.isSame(to)
        || (from.isString() && to.isString())
        || Casts.isImplicit(from, to)
        || (from.equals(RowType.RECORD) && to.definition() instanceof RowType);
  }
}
