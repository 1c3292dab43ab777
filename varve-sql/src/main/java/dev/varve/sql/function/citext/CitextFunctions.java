package dev.varve.sql.function.citext;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.text.Matches;
import dev.varve.sql.function.text.TextFunctions;
import dev.varve.sql.type.CitextType;
import dev.varve.sql.type.Substrings;
import dev.varve.sql.type.TextCase;
import org.jspecify.annotations.Nullable;

/// The functions that ignore case when they search in a `citext`.
final class CitextFunctions {
  private CitextFunctions() {}

  static void addTo(Builtins f) {
    f.add("~(citext, text) bool", a -> new Matches(plain(a), "i").exists());
    f.add(
        "strpos(citext, text) int",
        a ->
            TextFunctions.position(
                with(a, CitextType.folded(a.get(0)), CitextType.folded(a.get(1)))));
    f.add("replace(citext, text, text) text", a -> replace(a, a.text(2)));
    f.add(
        "split_part(citext, text, int) text",
        a -> TextFunctions.splitPart(with(a, replace(a, a.text(1)), a.get(1), a.get(2))));
    f.add("translate(citext, text, text) text", CitextFunctions::translate);
  }

  private static Arguments with(Arguments a, @Nullable Object... values) {
    return new Arguments(a.context(), a.resultType(), values);
  }

  private static Arguments plain(Arguments a) {
    return with(a, a.get(0).toString(), a.get(1));
  }

  private static String replace(Arguments a, String replacement) {
    String text = a.get(0).toString();
    String folded = CitextType.folded(text);
    String wanted = CitextType.folded(a.get(1));
    StringBuilder result = new StringBuilder();
    int from = 0;
    for (int at; !wanted.isEmpty() && (at = Substrings.indexOf(folded, wanted, from)) >= 0; ) {
      Builtins.checkSize(a, (long) result.length() + at - from + replacement.length());
      result.append(text, from, at).append(replacement);
      from = at + wanted.length();
    }
    return result.append(text, from, text.length()).toString();
  }

  private static @Nullable Object translate(Arguments a) {
    Object lower =
        TextFunctions.translate(
            with(a, a.get(0).toString(), CitextType.folded(a.get(1)), a.get(2)));
    return TextFunctions.translate(with(a, lower, TextCase.upper(a.text(1)), a.get(2)));
  }
}
