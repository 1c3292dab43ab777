package dev.varve.sql.function;

import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One overload of a function.
///
/// A parameter of type [SqlType#NULL] accepts any value. If the result has that type too, those
/// arguments and the result take the arguments' common type.
///
/// @param required the least number of arguments
public record ScalarFunction(
    SqlType result, List<SqlType> parameters, int required, Set<Trait> traits, Body body) {
  /// The ways in which a function can differ from the default.
  public enum Trait {
    /// The last parameter may repeat.
    VARIADIC,
    /// The body is called with null arguments. By default they make the result null.
    ACCEPTS_NULL,
    /// The result can differ between statements, but not within one.
    STABLE,
    /// The result can differ between calls with the same arguments.
    VOLATILE,
    /// The body needs its transaction to be open, so a query that calls it runs to its end at once.
    TRANSACTIONAL,
    /// The body reads the session, the catalog or tables, or changes a setting. In a cluster it
    /// runs on the coordinator, and never on the shard that has the row.
    SESSION,
    /// The calls of a volatile function neither affect nor observe other calls, so their order does
    /// not matter and they can run in batches.
    INDEPENDENT,
    /// A volatile function changes state, as `setval` does, so a query that calls it runs to its
    /// end even if its rows are not read. An application's volatile functions are assumed to,
    /// unless they are [#INDEPENDENT].
    SIDE_EFFECT
  }

  /// Computes the result. It must be thread-safe and must not change its arguments.
  @FunctionalInterface
  public interface Body {
    /// Returns the value for these arguments.
    @Nullable Object apply(Arguments arguments);
  }

  /// Creates a deterministic function whose parameters are all required.
  public static ScalarFunction of(
      SqlType result, List<SqlType> parameters, Body body, Trait... traits) {
    return new ScalarFunction(
        result, List.copyOf(parameters), parameters.size(), Set.of(traits), body);
  }

  SqlType parameter(int index) {
    return parameters.get(Math.min(index, parameters.size() - 1));
  }

  boolean accepts(int count) {
    return count >= required && (count <= parameters.size() || traits.contains(Trait.VARIADIC));
  }
}
