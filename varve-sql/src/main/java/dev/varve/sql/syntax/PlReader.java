package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Pl.Visible;
import dev.varve.sql.type.ErrorConditions;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The position in a PL/pgSQL body, its variables so far, and the reading of embedded SQL.
final class PlReader {
  private static final String SELECT = "SELECT ";

  final String text;
  final Tokens in;
  final List<Pl.Variable> variables = new ArrayList<>();
  Visible names;
  int sqlCount;

  private final LongConsumer memory;
  private int countedTo;
  private int line = 1;

  PlReader(String text, String label, LongConsumer memory) {
    this.text = text;
    this.memory = memory;
    in = new Tokens(text, 0, memory);
    names = new Visible(null, label, Visible.LABEL, false);
  }

  /// Returns the line of the current token.
  int line() {
    for (; countedTo < in.position(); countedTo++) {
      line += text.charAt(countedTo) == '\n' ? 1 : 0;
    }
    return line;
  }

  SqlException error(String message) {
    return in.error(SqlState.SYNTAX_ERROR, message);
  }

  void open(String label, boolean loop) {
    names = new Visible(names, label, Visible.LABEL, loop);
  }

  void alias(String name, int slot) {
    names = new Visible(names, name, slot, false);
  }

  int declare(Pl.Variable variable) {
    variables.add(variable);
    alias(variable.name(), variables.size() - 1);
    return variables.size() - 1;
  }

  /// Declares a variable of a built-in type, or without one a variable that takes any value.
  int declare(String name, @Nullable String type, boolean constant) {
    RoutineCommand.TypeReference reference =
        type == null
            ? null
            : new RoutineCommand.TypeReference(
                new TypeName(type, List.of(), in.position()), List.of(), false);
    return declare(new Pl.Variable(name, line(), reference, names, constant, false, null, null));
  }

  /// Returns the name that a token can be, or an empty string.
  static String nameOf(Token token) {
    return switch (token.kind()) {
      case WORD, QUOTED_NAME -> token.text();
      case PARAMETER -> "$" + token.text();
      default -> "";
    };
  }

  /// Returns the slot of the variable that is next, with or without its label, or -1.
  int peekVariable() {
    int labelled = in.peek(1).is(".") ? names.find(nameOf(in.peek()), nameOf(in.peek(2))) : -1;
    return labelled >= 0 || nameOf(in.peek()).isEmpty() ? labelled : names.find(nameOf(in.peek()));
  }

  int variable() {
    int slot = peekVariable();
    if (slot < 0) {
      throw nameOf(in.peek()).isEmpty()
          ? in.expected("a variable")
          : error(Names.quote(nameOf(in.peek())) + " is not a known variable");
    }
    if (in.peek(1).is(".") && names.find(nameOf(in.peek()), nameOf(in.peek(2))) >= 0) {
      in.next();
      in.next();
    }
    in.next();
    return slot;
  }

  Pl.Target target() {
    int slot = variable();
    if (variables.get(slot).constant()) {
      throw in.error(
          SqlState.ERROR_IN_ASSIGNMENT,
          "variable " + Names.quote(variables.get(slot).name()) + " is declared CONSTANT");
    }
    return new Pl.Target(slot, in.accept(".") ? in.label().text() : null);
  }

  /// Moves to the first of some words outside brackets, and returns the text before it.
  String textUntil(String... ends) {
    int start = in.position();
    boolean selected = false;
    for (int depth = 0; depth > 0 || selected || Stream.of(ends).noneMatch(in.peek()::is); ) {
      Token token = in.peek();
      depth += token.is("(") || token.is("[") ? 1 : token.is(")") || token.is("]") ? -1 : 0;
      if (depth < 0
          || token.is(";")
          || token.kind() == Token.Kind.END
          || token.kind() == Token.Kind.UNTERMINATED) {
        throw in.expected(depth > 0 ? "a closing bracket" : ends[0].toUpperCase(Locale.ROOT));
      }
      selected = in.next().is(".");
    }
    if (in.position() == start) {
      throw in.expected("an expression");
    }
    return text.substring(start, in.end());
  }

  Pl.Sql expression(String... ends) {
    int start = in.position();
    return select(textUntil(ends), start);
  }

  Pl.Sql select(String expression, int start) {
    return sql(SELECT + expression, start - SELECT.length());
  }

  /// @param start where the text would start in the body
  Pl.Sql sql(String sql, int start) {
    Statement tree = null;
    try {
      tree = Parser.parseInRoutine(sql, memory);
    } catch (SqlException e) {
      if (e.state() != SqlState.FEATURE_NOT_SUPPORTED) {
        throw e.movedBy(start);
      }
    }
    return new Pl.Sql(sqlCount++, sql, tree, names);
  }

  /// Reads a statement, or `EXECUTE` with its text and values, up to a word.
  Pl.Source source(String end) {
    if (!in.accept("execute")) {
      int start = in.position();
      return new Pl.Source(sql(textUntil(end), start), false, List.of());
    }
    Pl.Sql command = expression(end, "using");
    return new Pl.Source(
        command, true, in.accept("using") ? in.list(() -> expression(end, ",")) : List.of());
  }

  /// Reads a condition's name, or `SQLSTATE` and its code.
  String condition() {
    if (!in.accept("sqlstate")) {
      Name name = in.label();
      if (!name.text().equals("others") && ErrorConditions.codes(name.text()).isEmpty()) {
        throw ErrorConditions.unknown(name.text()).at(name.position());
      }
      return name.text();
    }
    String code = RoutineParser.string(in);
    if (!ErrorConditions.isCode(code)) {
      throw error("invalid SQLSTATE code " + Names.quote(code));
    }
    return code;
  }
}
