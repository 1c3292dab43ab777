package dev.varve.sql.function.text;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Substrings;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions that return pieces of a text as an array or as rows.
final class SplitFunctions {
  /// Finds the next separator, and returns its start and end or null.
  private interface Separators {
    int @Nullable [] after(int position);
  }

  private SplitFunctions() {}

  static void addTo(Builtins f) {
    f.add(
        "string_to_array(text, text, text?) text[]",
        a -> a.values()[0] == null ? null : array(a, split(a)),
        ACCEPTS_NULL);
    f.add(
        "string_to_table(text, text, text?) text",
        TableFunction.values(SplitFunctions::split),
        ACCEPTS_NULL);
    f.add("regexp_split_to_array(text, text, text?) text[]", a -> array(a, splitByPattern(a)));
    f.add(
        "regexp_split_to_table(text, text, text?) text",
        TableFunction.values(SplitFunctions::splitByPattern));
    f.add("regexp_match(text, text, text?) text[]", a -> next(a, new Matches(a, a.text(2, ""))));
    f.add(
        "regexp_matches(text, text, text?) text[]", TableFunction.values(SplitFunctions::matches));
  }

  private static ArrayValue array(Arguments a, Iterator<? extends @Nullable Object> pieces) {
    List<@Nullable Object> elements = new ArrayList<>();
    for (long bytes = 0; pieces.hasNext(); ) {
      WorkMeter.spend(WorkMeter.ITEM);
      elements.add(pieces.next());
      ArrayValue.checkCount(elements.size());
      bytes += 16 + Values.memoryBytes(elements.getLast());
      a.context().chargeScratch(bytes);
    }
    return ArrayValue.of(SqlType.TEXT, elements);
  }

  private static Stream<String> pieces(String text, Separators separators) {
    int[] last = {text.length(), -1};
    // Each step is a piece's start and end, and the start of the next piece.
    return Stream.iterate(
            new int[] {0, 0, 0},
            Objects::nonNull,
            step -> {
              if (step[2] < 0) {
                return null;
              }
              int[] separator = Objects.requireNonNullElse(separators.after(step[2]), last);
              return new int[] {step[2], separator[0], separator[1]};
            })
        .skip(1)
        .map(step -> text.substring(step[0], step[1]));
  }

  /// A null separator splits between all characters, and an empty one nowhere.
  private static Iterator<@Nullable String> split(Arguments a) {
    String text = a.values()[0] == null ? "" : a.text(0);
    String separator = (String) a.values()[1];
    Object nullText = a.count() > 2 ? a.values()[2] : null;
    Separators separators =
        position -> {
          int at =
              separator == null
                  ? text.offsetByCodePoints(position, 1)
                  : separator.isEmpty() ? -1 : Substrings.indexOf(text, separator, position);
          return at < 0 || at == text.length()
              ? null
              : new int[] {at, at + (separator == null ? 0 : separator.length())};
        };
    return (text.isEmpty() ? Stream.<String>empty() : pieces(text, separators))
        .<@Nullable String>map(piece -> piece.equals(nullText) ? null : piece)
        .iterator();
  }

  /// An empty match at either end of the text, or right after a separator, does not split.
  private static Iterator<String> splitByPattern(Arguments a) {
    Matches matches = new Matches(a, a.text(2, ""));
    Separators separators =
        position -> {
          while (matches.next(false)) {
            if (matches.start(0) < matches.text.length() && matches.end(0) > position) {
              return new int[] {matches.start(0), matches.end(0)};
            }
          }
          return null;
        };
    return pieces(matches.text, separators).iterator();
  }

  private static Iterator<?> matches(Arguments a) {
    Matches matches = new Matches(a, RegexFunctions.local(a, 2));
    boolean global = RegexFunctions.isGlobal(a, 2);
    return Stream.iterate(next(a, matches), Objects::nonNull, _ -> global ? next(a, matches) : null)
        .iterator();
  }

  /// Returns the groups of the next match, or the match itself if the pattern has none.
  private static @Nullable ArrayValue next(Arguments a, Matches matches) {
    int groups = matches.regex.groups();
    return matches.next(true)
        ? array(
            a,
            IntStream.rangeClosed(Math.min(1, groups), groups).mapToObj(matches::group).iterator())
        : null;
  }
}
