package dev.varve.sql.function.ltree;

import static dev.varve.sql.function.ScalarFunction.Trait.VARIADIC;

import dev.varve.sql.function.Arguments;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.ltree.Lquery;
import dev.varve.sql.type.ltree.Ltree;
import dev.varve.sql.type.ltree.Ltxtquery;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions and operators of `ltree`.
final class LtreeFunctions {
  private LtreeFunctions() {}

  static void addTo(Builtins f) {
    f.add("@> ltree_isparent(ltree, ltree) bool", a -> path(a, 0).contains(path(a, 1)));
    f.add("<@ ltree_risparent(ltree, ltree) bool", a -> path(a, 1).contains(path(a, 0)));
    addTest(f, "@>", "<@", "ltree[]", "ltree", (path, other) -> path.contains((Ltree) other));
    addTest(f, "<@", "@>", "ltree[]", "ltree", (path, other) -> ((Ltree) other).contains(path));
    for (String paths : List.of("ltree", "ltree[]")) {
      addTest(f, "~", "~", paths, "lquery", (path, query) -> ((Lquery) query).matches(path));
      addTest(f, "?", "?", paths, "lquery[]", (path, query) -> ((Lquery) query).matches(path));
      addTest(f, "@", "@", paths, "ltxtquery", (path, query) -> ((Ltxtquery) query).matches(path));
    }
    for (String operands : List.of("ltree, ltree", "ltree, text", "text, ltree")) {
      f.add("||(" + operands + ") ltree", LtreeFunctions::concat);
    }
    f.add("nlevel(ltree) int", a -> (long) path(a, 0).labels().size());
    f.add("subltree(ltree, int, int) ltree", a -> part(a, a.integer(1), a.integer(2)));
    f.add("subpath(ltree, int, int?) ltree", LtreeFunctions::subpath);
    f.add("index(ltree, ltree, int?) int", LtreeFunctions::index);
    f.add("text2ltree(text) ltree", a -> Ltree.parse(a.text(0)));
    f.add("ltree2text(ltree) text", a -> path(a, 0).text());
    f.add("lca(ltree[]) ltree", a -> ancestor(each(a.get(0))));
    f.add("lca(ltree, ltree) ltree", a -> ancestor(Arrays.asList(a.values())), VARIADIC);
  }

  /// Adds an operator and its commuted form. With arrays, it holds if it does for any elements.
  private static void addTest(
      Builtins f,
      String symbol,
      String commuted,
      String left,
      String right,
      BiPredicate<Ltree, Object> test) {
    f.add("%s(%s, %s) bool".formatted(symbol, left, right), a -> any(a.get(0), a.get(1), test));
    f.add("%s(%s, %s) bool".formatted(commuted, right, left), a -> any(a.get(1), a.get(0), test));
  }

  private static boolean any(Object paths, Object operands, BiPredicate<Ltree, Object> test) {
    List<?> others = each(operands);
    return each(paths).stream()
        .anyMatch(path -> others.stream().anyMatch(other -> test.test((Ltree) path, other)));
  }

  private static List<?> each(Object value) {
    if (!(value instanceof ArrayValue array)) {
      return List.of(value);
    }
    if (array.dimensions() > 1) {
      throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "the array must have one dimension");
    }
    if (array.elements().contains(null)) {
      throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "the array must not contain nulls");
    }
    return array.elements();
  }

  private static Ltree path(Arguments a, int index) {
    return a.get(index) instanceof Ltree path ? path : Ltree.parse(a.text(index));
  }

  private static Ltree concat(Arguments a) {
    Builtins.checkSize(a, 1L + path(a, 0).text().length() + path(a, 1).text().length());
    return Ltree.of(
        Stream.concat(path(a, 0).labels().stream(), path(a, 1).labels().stream()).toList());
  }

  private static Ltree part(Arguments a, long start, long end) {
    List<String> labels = path(a, 0).labels();
    if (start < 0 || start >= labels.size() || start > end) {
      throw Builtins.invalid("the positions are outside the path");
    }
    return Ltree.of(labels.subList((int) start, (int) Math.min(end, labels.size())));
  }

  private static Ltree subpath(Arguments a) {
    int size = path(a, 0).labels().size();
    long start = a.integer(1) + (a.integer(1) < 0 ? size : 0);
    long length = a.count() > 2 ? a.integer(2) : size;
    return part(a, start, length + (length < 0 ? size : start));
  }

  private static long index(Arguments a) {
    List<String> labels = path(a, 0).labels();
    List<String> part = path(a, 1).labels();
    long from = a.count() > 2 ? a.integer(2) : 0;
    for (long at = from < 0 ? Math.max(0, labels.size() + from) : from;
        !part.isEmpty() && at + part.size() <= labels.size();
        at++) {
      WorkMeter.spend(part.size());
      if (labels.subList((int) at, (int) at + part.size()).equals(part)) {
        return at;
      }
    }
    return -1;
  }

  /// Returns the longest path that is an ancestor of all paths and equal to none.
  private static @Nullable Ltree ancestor(List<?> paths) {
    List<String> common = null;
    for (Object path : paths) {
      List<String> labels = ((Ltree) path).labels();
      if (labels.isEmpty()) {
        return null;
      }
      List<String> known = common == null ? labels : common;
      int length = 0;
      while (length < Math.min(known.size(), labels.size() - 1)
          && known.get(length).equals(labels.get(length))) {
        length++;
      }
      common = known.subList(0, length);
    }
    return common == null ? null : Ltree.of(common);
  }
}
