package dev.varve.sql.function;

import java.util.function.BiConsumer;

/// A plugin that adds scalar functions to every database. [java.util.ServiceLoader] finds it with
/// the context class loader of the thread that opens the database.
public interface FunctionPlugin {
  /// Returns the plugin's name: lower-case letters, digits, `_` and `-`. A constraint, default or
  /// view that calls one of its functions records the name.
  String name();

  /// Passes each function or overload to `functions`, with its name in SQL.
  void addFunctions(BiConsumer<String, ScalarFunction> functions);
}
