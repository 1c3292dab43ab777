package dev.varve.sql.term;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.CollatedType;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The operator classes of the inverted index.
public final class TermClasses {
  /// Loads the classes on first use, which an ordered index is not.
  private static final class Loaded {
    static final List<TermClass> ALL =
        Stream.concat(
                Stream.of(
                    // One on each line.
                    new ArrayTerms("array_ops"),
                    new ArrayTerms("gin__int_ops"),
                    new ArrayTerms("gist__int_ops"),
                    new ArrayTerms("gist__intbig_ops"),
                    new CubeTerms(),
                    new HstoreTerms(),
                    new JsonbTerms(true),
                    new JsonbTerms(false),
                    new LexemeTerms(),
                    new LtreeTerms(false),
                    new LtreeTerms(true),
                    new TrigramTerms()),
                ScalarTerms.all().stream())
            .toList();
  }

  private TermClasses() {}

  /// Returns all classes.
  public static List<TermClass> all() {
    return Loaded.ALL;
  }

  /// Returns the class with a name, or else the default one of a type; null if there is none.
  public static @Nullable TermClass find(String method, @Nullable String name, SqlType type) {
    if (method.equals("btree")) {
      return null;
    }
    for (TermClass each : all()) {
      String own = each.name(method);
      if (own != null
          && (name == null ? each.isDefault() && each.accepts(type) : own.equals(name))) {
        return each;
      }
    }
    return null;
  }

  /// Returns whether `btree_gist` has a class for a type.
  public static boolean isScalar(SqlType type) {
    return find("gist", null, type) instanceof ScalarTerms;
  }

  /// Returns whether an index needs `bloom`, `btree_gin` or `btree_gist`.
  public static boolean hasScalars(Table table, Index index) {
    return IntStream.range(0, index.columns().size())
        .anyMatch(
            i ->
                find(
                        index.method(),
                        index.shape().classes().get(i),
                        CollatedType.plain(index.type(table, i)))
                    instanceof ScalarTerms);
  }

  /// Returns the class of a part of an inverted index.
  public static TermClass of(Table table, Index index, int part) {
    return requireNonNull(
        find(index.method(), index.shape().classes().get(part), index.type(table, part)));
  }
}
