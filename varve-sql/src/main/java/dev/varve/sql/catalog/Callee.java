package dev.varve.sql.catalog;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The function behind a user's operator or cast.
///
/// @param routine the id of a user's function, or 0
/// @param builtIn the name of a built-in function, if `routine` is 0
public record Callee(int routine, @Nullable String builtIn) {
  List<Dependency> dependencies() {
    return routine == 0 ? List.of() : List.of(Dependency.on(routine));
  }

  static void write(TaggedRecord.Writer out, Callee callee) {
    out.id(1, callee.routine).text(2, callee.builtIn);
  }

  static Callee read(TaggedRecord.Reader in) {
    return new Callee(in.integer(1), in.optionalText(2));
  }
}
