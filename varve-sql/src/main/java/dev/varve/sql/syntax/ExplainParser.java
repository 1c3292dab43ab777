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
    Map<String, String> options = new HashMap<>();
    if (in.at("(") && !queries.atSubquery()) {
      in.parenthesized(this::option)
          .forEach(option -> options.put(option.getKey(), option.getValue()));
    } else {
      options.put("analyze", String.valueOf(in.acceptAny("analyze", "analyse")));
      in.accept("verbose");
    }
    return new Statement.Explain(
        statement.get(),
        Boolean.parseBoolean(options.getOrDefault("analyze", "false")),
        Boolean.parseBoolean(options.getOrDefault("costs", "true")),
        Boolean.parseBoolean(options.getOrDefault("timing", "true")),
        Boolean.parseBoolean(options.getOrDefault("summary", "true")),
        Statement.Explain.Format.valueOf(options.getOrDefault("format", "TEXT")));
  }

  private Map.Entry<String, String> option() {
    if (in.accept("format")) {
      String format = in.optionValue().toUpperCase(Locale.ROOT);
      if (!format.matches("TEXT|JSON|XML|YAML")) {
        throw in.error(
            SqlState.INVALID_PARAMETER_VALUE, "the format must be TEXT, JSON, XML or YAML");
      }
      return Map.entry("format", format);
    }
    if (SWITCHES.stream().noneMatch(in::at)) {
      throw in.expected("an option of EXPLAIN");
    }
    String name = in.next().text();
    String value = in.at(",") || in.at(")") ? "on" : in.optionValue().toLowerCase(Locale.ROOT);
    if (!value.matches("on|true|1|off|false|0")) {
      throw in.error(SqlState.SYNTAX_ERROR, name + " must be ON or OFF");
    }
    return Map.entry(name, String.valueOf(value.matches("on|true|1")));
  }
}
