package dev.varve.sql.syntax;

import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The clause `AGAINST(query [IN NATURAL LANGUAGE MODE | IN BOOLEAN MODE] [WITH (options)])`. A
/// call with options has one of the names here, and the options as a literal after its query.
public final class Against {
  /// The name of a `MATCH` with options.
  public static final String MATCH = "MATCH";

  /// The name of `HIGHLIGHT(text) AGAINST(...)`.
  public static final String HIGHLIGHT = "HIGHLIGHT";

  /// The option that stands for `IN NATURAL LANGUAGE MODE`.
  public static final String NATURAL = "IN NATURAL LANGUAGE MODE";

  /// No text of a statement has this character.
  private static final String SEPARATOR = "\0";

  private Against() {}

  /// Returns whether a token is the `IN` of a mode, which ends the query's expression.
  static boolean isMode(Tokens in, int ahead) {
    Token next = in.peek(ahead + 1);
    return (next.is("natural") || next.is("boolean"))
        && (in.peek(ahead + 2).is("language") || in.peek(ahead + 2).is("mode"));
  }

  /// Parses what follows `AGAINST`, up to the closing parenthesis.
  static Expr parse(Tokens in, ExprParser exprs, String name, List<Expr> texts, int at) {
    List<Expr> arguments = new ArrayList<>(texts);
    in.expect("(");
    arguments.add(exprs.expression());
    List<String> options = new ArrayList<>();
    if (in.accept("in", "natural")) {
      List.of("language", "mode").forEach(in::expect);
      options.addAll(List.of(NATURAL, "true"));
    } else if (in.accept("in", "boolean")) {
      in.expect("mode");
    }
    if (in.accept("with")) {
      in.parenthesized(() -> option(in)).forEach(options::addAll);
    }
    if (options.isEmpty() && name.equals(MATCH)) {
      return new Expr.Call("match", arguments, at);
    }
    arguments.add(new Expr.Literal(String.join(SEPARATOR, options), at));
    return new Expr.Call(name, arguments, at);
  }

  private static List<String> option(Tokens in) {
    String name = in.label().text();
    return List.of(name, in.accept("=") ? in.optionValue() : "true");
  }

  /// Returns a modifiable map of the options in a call's last argument.
  public static Map<String, String> options(String literal) {
    Map<String, String> options = new LinkedHashMap<>();
    String[] parts = literal.split(SEPARATOR, -1);
    for (int i = 0; i + 1 < parts.length; i += 2) {
      if (options.put(parts[i], parts[i + 1]) != null) {
        throw new SqlException(
            SqlState.SYNTAX_ERROR, "the option " + Names.quote(parts[i]) + " is given twice");
      }
    }
    return options;
  }
}
