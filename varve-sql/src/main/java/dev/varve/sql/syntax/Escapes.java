package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Token.Kind;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Translates JDBC's escapes, such as `{fn ucase(x)}` and `{d '2024-02-29'}`, to SQL. Braces that
/// start no escape stay, for the parser to reject.
public final class Escapes {
  private static final Pattern SLOT = Pattern.compile("#(\\d)");

  /// An escape that calls a function or procedure.
  ///
  /// @param hasResult whether the escape starts with `? =`
  /// @param name the routine's name as written
  /// @param arguments the SQL of each argument
  public record Call(boolean hasResult, String name, List<String> arguments) {}

  private final String sql;
  private final Lexer lexer;
  private final boolean numbersParameters;
  private Token token;
  private int copied;
  private int parameters;
  private int depth;
  private boolean movesParameter;

  private Escapes(String sql, boolean numbersParameters) {
    this.sql = sql;
    this.numbersParameters = numbersParameters;
    lexer = new Lexer(sql);
    token = lexer.next();
  }

  /// Returns the text without escapes.
  public static String translate(String sql) {
    if (sql.indexOf('{') < 0) {
      return sql;
    }
    Escapes plain = new Escapes(sql, false);
    String result = plain.all();
    // A parameter that is moved or repeated needs a number, and then all do.
    return plain.movesParameter ? new Escapes(sql, true).all() : result;
  }

  /// Returns the call that the whole text consists of, or null.
  public static @Nullable Call call(String sql) {
    Escapes in = new Escapes(sql, false);
    if (!in.accept("{") || !(in.token.is("call") || in.token.kind() == Kind.PARAMETER)) {
      return null;
    }
    Call call = in.call();
    in.expect("}");
    in.accept(";");
    return in.token.kind() == Kind.END ? call : null;
  }

  private String all() {
    return until("") + sql.substring(copied);
  }

  /// Translates up to one of the symbols in `ends` outside brackets, or to the end of the text.
  private String until(String ends) {
    if (++depth > Parser.MAX_NESTING) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX,
          "escapes are nested more than " + Parser.MAX_NESTING + " levels deep");
    }
    StringBuilder out = new StringBuilder();
    int open = 0;
    while (token.kind() != Kind.END
        && !(open == 0 && token.kind() == Kind.SYMBOL && ends.contains(token.text()))) {
      open += token.is("(") || token.is("[") ? 1 : token.is(")") || token.is("]") ? -1 : 0;
      out.append(sql, copied, token.start());
      Token taken = next();
      out.append(taken.is("{") ? escape() : text(taken));
      limit(out.length());
    }
    depth--;
    return out.toString();
  }

  private String text(Token taken) {
    if (!numbersParameters || taken.kind() != Kind.PARAMETER || !taken.text().isEmpty()) {
      return sql.substring(taken.start(), taken.end());
    }
    if (token.kind() == Kind.PARAMETER && token.start() == taken.end()) {
      next();
      return "??";
    }
    return " $" + ++parameters + " ";
  }

  private String escape() {
    String keyword = token.kind() == Kind.WORD ? token.text() : "";
    String prefix =
        switch (keyword) {
          case "d" -> " DATE ";
          case "t" -> " TIME ";
          case "ts" -> " TIMESTAMP ";
          case "escape" -> " ESCAPE ";
          case "limit" -> " LIMIT ";
          case "call" -> " CALL ";
          case "oj", "fn" -> " ";
          default -> null;
        };
    if (prefix == null) {
      return "{";
    }
    String body =
        switch (keyword) {
          case "call" -> invocation(call());
          case "fn" -> function();
          default -> {
            next();
            yield until("}");
          }
        };
    expect("}");
    return prefix + body + " ";
  }

  private static String invocation(Call call) {
    return call.name() + "(" + String.join(", ", call.arguments()) + ")";
  }

  private Call call() {
    boolean hasResult = token.kind() == Kind.PARAMETER;
    if (hasResult) {
      next();
      expect("=");
    }
    expect("call");
    return new Call(hasResult, name(), arguments());
  }

  private String name() {
    StringBuilder name = new StringBuilder();
    do {
      if (token.kind() != Kind.WORD && token.kind() != Kind.QUOTED_NAME) {
        throw expected("a name");
      }
      name.append(name.isEmpty() ? "" : ".").append(text(next()));
    } while (accept("."));
    return name.toString();
  }

  private List<String> arguments() {
    List<String> arguments = new ArrayList<>();
    if (accept("(") && !accept(")")) {
      do {
        arguments.add(until(",)}").strip());
      } while (accept(","));
      expect(")");
    }
    return arguments;
  }

  private String function() {
    next();
    Call call = new Call(false, name(), arguments());
    String template = EscapeFunctions.template(call.name(), call.arguments());
    if (template == null) {
      return invocation(call);
    }
    StringBuilder out = new StringBuilder();
    Matcher slots = SLOT.matcher(template);
    for (int last = -1; slots.find(); ) {
      int index = Integer.parseInt(slots.group(1)) - 1;
      String argument = call.arguments().get(index);
      movesParameter |= index <= last && argument.indexOf('?') >= 0;
      last = Math.max(last, index);
      slots.appendReplacement(out, Matcher.quoteReplacement("(" + argument + ")"));
      limit(out.length());
    }
    return slots.appendTail(out).toString();
  }

  /// A function that repeats its argument doubles the text at each level.
  private void limit(int length) {
    if (length > 16L * sql.length() + 1024) {
      throw new SqlException(
          SqlState.STATEMENT_TOO_COMPLEX, "escapes make the statement more than 16 times as long");
    }
  }

  private Token next() {
    Token taken = token;
    copied = taken.end();
    token = lexer.next();
    return taken;
  }

  private boolean accept(String text) {
    boolean found = token.is(text);
    if (found) {
      next();
    }
    return found;
  }

  private void expect(String text) {
    if (!accept(text)) {
      throw expected('"' + text + '"');
    }
  }

  private SqlException expected(String what) {
    return new SqlException(SqlState.SYNTAX_ERROR, "expected " + what + " in a JDBC escape")
        .at(token.start())
        .in(sql);
  }
}
