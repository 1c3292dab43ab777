package dev.varve.checks;

import org.jspecify.annotations.Nullable;

/// One test, with all of its parameters.
///
/// @param module the module's directory
/// @param type the top-level class through which Maven finds the test, with `/` between packages
/// @param obstacle why Maven would never run it, or null
record TestMethod(String module, String type, String name, Tier tier, @Nullable String obstacle) {
  /// Returns the text that the patterns of parts are matched with.
  String id() {
    return module + "/" + type + "#" + name;
  }
}
