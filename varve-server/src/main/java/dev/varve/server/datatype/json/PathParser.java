package dev.varve.server.datatype.json;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.server.datatype.json.Step.Condition;
import dev.varve.server.datatype.json.Step.Term;
import dev.varve.server.reply.CommandException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Parses the steps of a path.
final class PathParser {
  private static final int NESTING_MAX = 64;
  private static final String NOT_IN_NAMES = " .[]()*?@,'\"=!<>&|~{}\\;";
  private static final List<String> OPERATORS = List.of("==", "!=", "<=", ">=", "=~", "<", ">");

  private final String text;
  private int at;
  private int nesting;

  private PathParser(String text) {
    this.text = text;
  }

  /// @param text what follows `$`
  static List<Step> parse(String text) {
    PathParser parser = new PathParser(text);
    List<Step> steps = parser.steps();
    if (parser.peek() >= 0) {
      throw parser.expected("'.' or '['");
    }
    return steps;
  }

  private CommandException expected(String what) {
    return CommandException.error(
        "invalid JSON path: expected " + what + " at position " + (at + 1));
  }

  /// Skips spaces and returns the next character, or -1.
  private int peek() {
    while (at < text.length() && text.charAt(at) == ' ') {
      at++;
    }
    return at < text.length() ? text.charAt(at) : -1;
  }

  private boolean take(String token) {
    boolean found = peek() >= 0 && text.startsWith(token, at);
    at += found ? token.length() : 0;
    return found;
  }

  private void require(String token) {
    if (!take(token)) {
      throw expected("'" + token + "'");
    }
  }

  private <T> List<T> list(String separator, Supplier<T> item) {
    List<T> items = new ArrayList<>();
    do {
      items.add(item.get());
    } while (take(separator));
    return items;
  }

  private List<Step> steps() {
    List<Step> steps = new ArrayList<>();
    while (peek() == '.' || peek() == '[') {
      if (take("..")) {
        steps.add(new Step.Descent());
      } else {
        var _ = take(".");
      }
      if (take("[")) {
        steps.add(bracket());
        require("]");
      } else {
        steps.add(take("*") ? new Step.All() : new Step.Names(List.of(name())));
      }
    }
    return steps;
  }

  private byte[] name() {
    int start = at;
    while (at < text.length()
        && text.charAt(at) > ' '
        && NOT_IN_NAMES.indexOf(text.charAt(at)) < 0) {
      at++;
    }
    if (at == start) {
      throw expected("a name");
    }
    return Text.quote(text.substring(start, at));
  }

  private Step bracket() {
    if (take("*")) {
      return new Step.All();
    } else if (take("?")) {
      return new Step.Filter(condition());
    } else if (peek() == '"' || peek() == '\'') {
      return new Step.Names(list(",", this::string));
    }
    List<Long> indexes = peek() == ':' ? List.of(0L) : list(",", this::integer);
    if (indexes.size() > 1 || !take(":")) {
      return new Step.Indexes(indexes);
    }
    long to = peek() == ':' || peek() == ']' ? Long.MAX_VALUE : integer();
    long stride = take(":") && peek() != ']' ? integer() : 1;
    if (stride < 1) {
      throw expected("a positive step");
    }
    return new Step.Slice(indexes.getFirst(), to, stride);
  }

  /// Returns an integer, limited to a range beyond any array's length.
  private long integer() {
    boolean negative = take("-");
    int start = at;
    long value = 0;
    for (; at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9'; at++) {
      value = Math.min(Integer.MAX_VALUE, 10 * value + text.charAt(at) - '0');
    }
    if (at == start) {
      throw expected("an index, a quoted name, '*' or '?'");
    }
    return negative ? -value : value;
  }

  /// Reads JSON's escapes and `\'`. Another backslash stays, as a regular expression needs.
  private byte[] string() {
    int quote = peek();
    if (quote != '"' && quote != '\'') {
      throw expected("a quoted name");
    }
    StringBuilder value = new StringBuilder();
    for (at++; at < text.length() && text.charAt(at) != quote; at++) {
      char c = text.charAt(at);
      int escape =
          c == '\\' && at + 1 < text.length()
              ? (Text.ESCAPES + "'/").indexOf(text.charAt(at + 1))
              : -1;
      if (escape >= 0) {
        c = (Text.ESCAPED + "'/").charAt(escape);
        at++;
      } else if (c == '\\'
          && text.substring(at, Math.min(at + 6, text.length())).matches(".u\\p{XDigit}{4}")) {
        c = (char) Integer.parseInt(text, at + 2, at + 6, 16);
        at += 5;
      }
      value.append(c);
    }
    require(Character.toString(quote));
    return Text.quote(value.toString());
  }

  private Condition condition() {
    return new Step.Any(list("||", () -> new Step.Every(list("&&", this::test))));
  }

  private Condition test() {
    if (++nesting > NESTING_MAX) {
      throw expected("at most " + NESTING_MAX + " nested conditions");
    }
    Condition result;
    if (take("!")) {
      result = new Step.Not(test());
    } else if (take("(")) {
      result = condition();
      require(")");
    } else {
      result = comparison();
    }
    nesting--;
    return result;
  }

  private Condition comparison() {
    Term left = term();
    for (String operator : OPERATORS) {
      if (take(operator)) {
        return new Step.Comparison(left, operator, term());
      }
    }
    return new Step.Exists(left);
  }

  private Term term() {
    int first = peek();
    if (take("@") || take("$")) {
      return new Step.Query(first == '$', steps());
    } else if (first == '"' || first == '\'') {
      return new Step.Literal(Node.root(string()));
    }
    int start = at;
    for (int open = 0; at < text.length(); ) {
      char c = text.charAt(at);
      if (open == 0 && " )]=!<>&|".indexOf(c) >= 0) {
        break;
      } else if (c == '"') {
        var _ = string();
      } else {
        open += c == '[' || c == '{' ? 1 : c == ']' || c == '}' ? -1 : 0;
        at++;
      }
    }
    try {
      return new Step.Literal(Parser.parse(text.substring(start, at).getBytes(UTF_8), _ -> {}));
    } catch (CommandException _) {
      at = start;
      throw expected("a path or a JSON value");
    }
  }
}
