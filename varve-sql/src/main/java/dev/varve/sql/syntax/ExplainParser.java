package dev.varve.sql.syntax;

import dev.varve.sql.type.SqlState;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/// Parses the options of `EXPLAIN`.
record ExplainParser(Tokens in, QueryParser queries) {
  /// The options after the first four ask for details that Varve always or never has.
  private static final List<String> SWITCHES =
      List.of(
          "analyze",
          "costs",
          "timing",
          "summary",
          "verbose",
          "buffers",
          "settings",
          "wal",
          "memory");

  Statement.Explain explain(Supplier<Statement> statement) {
    Map<String, Boolean> options = new HashMap<>();
    if (in.at("(") && !queries.atSubquery()) {
      in.parenthesized(this::option)
          .forEach(option -> options.put(option.getKey(), option.getValue()));
    } else {
      options.put("analyze", in.acceptAny("analyze", "analyse"));
      in.accept("verbose");
    }
    return new Statement.Explain(
        statement.get(),
        options.getOrDefault("analyze", false),
        options.getOrDefault("costs", true),
        options.getOrDefault("timing", true),
        options.getOrDefault("summary", true),
        options.getOrDefault("json", false));
  }

  private Map.Entry<String, Boolean> option() {
    if (in.accept("format")) {
      String format = in.optionValue().toLowerCase(Locale.ROOT);
      if (!format.equals("text") && !format.equals("json")) {
        throw in.unsupported("a format other than TEXT or JSON");
      }
      return Map.entry("json", format.equals("json"));
    }
    if (SWITCHES.stream().noneMatch(in::at)) {
      throw in.expected("an option of EXPLAIN");
    }
    String name = in.next().text();
    String value = in.at(",") || in.at(")") ? "on" : in.optionValue().toLowerCase(Locale.ROOT);
    if (!value.matches("on|true|1|off|false|0")) {
      throw in.error(SqlState.SYNTAX_ERROR, name + " must be ON or OFF");
    }
    return Map.entry(name, value.matches("on|true|1"));
  }
}
