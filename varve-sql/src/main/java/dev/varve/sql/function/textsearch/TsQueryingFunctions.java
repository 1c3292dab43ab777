package dev.varve.sql.function.textsearch;

import static dev.varve.sql.function.ScalarFunction.Trait.SESSION;
import static dev.varve.sql.function.ScalarFunction.Trait.VOLATILE;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.function.TableFunction;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.textsearch.TsQuery;
import dev.varve.sql.type.textsearch.TsQueryType;
import dev.varve.sql.type.textsearch.TsVector;
import dev.varve.sql.type.textsearch.TsVectorType;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.TreeMap;

/// The full-text functions that take the text of a query and run it.
final class TsQueryingFunctions {
  private static final long BYTES_PER_WORD = 128;

  private TsQueryingFunctions() {}

  static void addTo(Builtins f) {
    f.add(
        "ts_stat(text, text?) text",
        TableFunction.rows("word text, ndoc int, nentry int", TsQueryingFunctions::statistics),
        VOLATILE,
        SESSION);
    f.add("ts_rewrite(tsquery, text) tsquery", TsQueryingFunctions::rewrite, VOLATILE, SESSION);
  }

  /// Counts the documents and occurrences of each lexeme. One without positions occurs once.
  private static Iterator<?> statistics(Arguments a) {
    String letters = TextCase.upper(a.text(1, "")).replaceAll("[^A-D]", "");
    TreeMap<String, long[]> counts = new TreeMap<>(Values::compareText);
    a.context()
        .query(
            a.text(0),
            List.of(TsVectorType.TSVECTOR),
            row -> {
              for (int i = 0; row[0] instanceof TsVector vector && i < vector.size(); i++) {
                long entries =
                    letters.isEmpty()
                        ? Math.max(1, vector.count(i))
                        : weighted(vector.marks(i), letters);
                if (entries > 0) {
                  long[] count = counts.computeIfAbsent(vector.lexeme(i), word -> start(a, word));
                  count[0]++;
                  count[1] += entries;
                }
              }
            });
    return counts.reversed().entrySet().stream()
        .map(each -> new Object[] {each.getKey(), each.getValue()[0], each.getValue()[1]})
        .iterator();
  }

  private static long[] start(Arguments a, String word) {
    a.context().charge(BYTES_PER_WORD + 2L * word.length());
    return new long[2];
  }

  private static long weighted(int[] marks, String letters) {
    return Arrays.stream(marks)
        .filter(mark -> letters.indexOf(TsVector.WEIGHTS.charAt(TsVector.weight(mark))) >= 0)
        .count();
  }

  private static TsQuery rewrite(Arguments a) {
    TsQuery[] query = {TsValueFunctions.query(a, 0)};
    a.context()
        .query(
            a.text(1),
            List.of(TsQueryType.TSQUERY, TsQueryType.TSQUERY),
            row -> {
              if (row[0] instanceof TsQuery target && row[1] instanceof TsQuery substitute) {
                query[0] = Rewriting.rewrite(query[0], target, substitute);
              }
            });
    return query[0];
  }
}
