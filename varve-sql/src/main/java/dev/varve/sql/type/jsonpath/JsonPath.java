package dev.varve.sql.type.jsonpath;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.Jsonb;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.regex.Regex;
import dev.varve.sql.type.time.Zone;
import java.time.temporal.Temporal;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A value of the type `jsonpath`.
///
/// @threads safe
public final class JsonPath implements Datum {
  /// The statement that evaluates a path.
  public interface Host extends Regex.Guard {
    /// Returns the zone for comparing times with and without one, or null to reject that.
    @Nullable Zone zone();

    /// Reads a date, time or timestamp by a template of `to_timestamp`.
    Temporal parse(String text, String template);
  }

  private final boolean strict;
  private final PathExpr root;
  private final String text;

  JsonPath(boolean strict, PathExpr root) {
    this.strict = strict;
    this.root = root;
    text = (strict ? "strict " : "") + PathText.of(root);
  }

  /// Parses a path.
  public static JsonPath parse(String text) {
    return PathParser.parse(text, false);
  }

  @Override
  public SqlType type() {
    return JsonPathType.JSONPATH;
  }

  /// Returns whether a missing part is an error.
  public boolean isStrict() {
    return strict;
  }

  /// Passes the items that this path selects to a consumer, until that returns false.
  ///
  /// @param variables an object with the values of the path's variables
  /// @return the error that ended the search and that the caller may suppress, or null
  public @Nullable SqlException select(
      Jsonb document, Jsonb variables, Host host, Predicate<Jsonb> consumer) {
    try {
      new PathEvaluator(document, variables, strict, host)
          .run(root, item -> consumer.test(PathMethods.toJsonb(item)));
      return null;
    } catch (PathFailure e) {
      return e.toSqlException();
    }
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof JsonPath path && text.equals(path.text);
  }

  @Override
  public int hashCode() {
    return text.hashCode();
  }

  @Override
  public String toString() {
    return text;
  }
}
