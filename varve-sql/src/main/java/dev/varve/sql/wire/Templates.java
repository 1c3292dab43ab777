package dev.varve.sql.wire;

import dev.varve.sql.session.Command;
import dev.varve.sql.type.SqlException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Lets short statements that differ only in their integers share one plan. Parsing and planning
/// take several times as long as a key lookup.
final class Templates {
  private static final int LENGTH_MAX = 512;
  private static final int COUNT_MAX = 32;
  private static final int DIGITS_MAX = 9;
  private static final Pattern ELIGIBLE =
      Pattern.compile("(?is)(select|insert|update|delete)\\s.*");

  /// After these words an integer may name a column, be matched with another, or shape the plan.
  private static final Pattern EXCLUDED =
      Pattern.compile("(?i)\\b(by|distinct|over|limit|offset|fetch|interval)\\b|--|/\\*|::");

  /// A statement and the values of its parameters.
  record Call(Command command, Object[] values) {}

  private final LinkedHashMap<String, Optional<Command>> commands =
      new LinkedHashMap<>(16, 0.75f, true);

  /// Returns null unless the statement is simple enough.
  @Nullable Call find(String sql) {
    if (sql.length() > LENGTH_MAX) {
      return null;
    }
    StringBuilder template = new StringBuilder(sql.length());
    List<Object> values = new ArrayList<>();
    int copied = 0;
    for (int at = 0; at < sql.length(); at++) {
      char next = sql.charAt(at);
      if (next >= 'a' && next <= '~') {
        continue;
      }
      if (next > '~' || next == '\'' || next == '"' || next == '`' || next == '$' || next == '?') {
        return null;
      }
      if (isDigit(next) && at > 0 && !joins(sql.charAt(at - 1))) {
        int end = at;
        while (end < sql.length() && isDigit(sql.charAt(end))) {
          end++;
        }
        if (end - at > DIGITS_MAX || (end < sql.length() && joins(sql.charAt(end)))) {
          return null;
        }
        template.append(sql, copied, at).append('?');
        values.add(Long.parseLong(sql, at, end, 10));
        copied = end;
        at = end - 1;
      }
    }
    if (values.isEmpty()) {
      return null;
    }
    Optional<Command> command =
        commands.computeIfAbsent(
            template.append(sql, copied, sql.length()).toString(), Templates::parse);
    if (commands.size() > COUNT_MAX) {
      commands.pollFirstEntry();
    }
    // Where the parser skips a part, as in the key of ON CONFLICT, it counts fewer parameters.
    return command
        .filter(found -> found.parameterCount() == values.size())
        .map(found -> new Call(found, values.toArray()))
        .orElse(null);
  }

  private static boolean isDigit(char next) {
    return next >= '0' && next <= '9';
  }

  /// Returns whether a digit beside this character is part of a name or of a fraction.
  private static boolean joins(char next) {
    int lower = next | 0x20;
    return (lower >= 'a' && lower <= 'z') || isDigit(next) || next == '_' || next == '.';
  }

  private static Optional<Command> parse(String template) {
    try {
      return ELIGIBLE.matcher(template).matches() && !EXCLUDED.matcher(template).find()
          ? Optional.of(Command.template(template))
          : Optional.empty();
    } catch (SqlException _) {
      return Optional.empty();
    }
  }
}
