package dev.varve.sync.subscription;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.syntax.Name;
import java.util.List;
import java.util.stream.Collectors;

/// Writes names and strings for either server, whichever words it reserves.
final class Quoting {
  private Quoting() {}

  static String literal(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  static String name(String text) {
    return '"' + text.replace("\"", "\"\"") + '"';
  }

  static String names(List<String> all) {
    return all.stream().map(Quoting::name).collect(Collectors.joining(","));
  }

  static String table(Name table) {
    return name(requireNonNull(table.schema())) + "." + name(table.text());
  }
}
