package dev.varve.sql.term;

import dev.varve.sql.function.FunctionContext;
import dev.varve.sql.type.SqlType;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An operator class of the inverted index, which serves `gin` and `gist`. The terms are stored, so
/// they can never change. Conditions are tested again on the rows found, so a query may find more
/// rows than match, but never fewer.
///
/// @threads safe
public interface TermClass {
  /// Returns the class's name for an access method, or null if the method does not have it.
  @Nullable String name(String method);

  /// Returns whether a type gets this class when none is named.
  default boolean isDefault() {
    return true;
  }

  /// Returns whether values of a type can be indexed.
  boolean accepts(SqlType type);

  /// Passes each term of a value, in any order and perhaps repeatedly.
  void terms(Object value, Consumer<byte[]> out);

  /// Returns whether [#query] serves `value operator operand`. `LIKE` and `ILIKE` are `~~` and
  /// `~~*`, with a backslash as the escape character.
  ///
  /// @param indexed the type of the indexed values
  /// @param operand the type of the operator's other parameter
  boolean supports(String operator, SqlType indexed, SqlType operand);

  /// Returns terms that every value has for which `value operator operand` holds.
  TermQuery query(String operator, Object operand, FunctionContext context);
}
