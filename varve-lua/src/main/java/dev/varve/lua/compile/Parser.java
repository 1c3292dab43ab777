package dev.varve.lua.compile;

import static java.util.Objects.requireNonNull;

import dev.varve.lua.compile.Lexer.Token;
import dev.varve.lua.value.LuaError;
import dev.varve.lua.value.LuaString;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Builds the syntax tree of a chunk by recursive descent.
final class Parser {
  private static final int NESTING_MAX = 200;
  private static final int LOCALS_MAX = 200;
  private static final int UPVALUES_MAX = 255;
  private static final int UNARY_PRIORITY = 7;
  private static final Set<String> BLOCK_ENDS = Set.of("end", "else", "elseif", "until", Lexer.END);

  private final Lexer lexer;
  private Token token;
  private @Nullable Token ahead;

  /// The line of the last token that was consumed.
  private int line = 1;

  private Scope scope = new Scope(null, true);
  private int nesting;

  Parser(Lexer lexer) {
    this.lexer = lexer;
    token = lexer.next();
  }

  Expr.Body chunk() {
    List<Statement> block = block();
    expect(Lexer.END);
    return new Expr.Body(List.of(), true, null, List.of(), block);
  }

  private Token advance() {
    Token consumed = token;
    line = consumed.line();
    token = ahead == null ? lexer.next() : ahead;
    ahead = null;
    return consumed;
  }

  private boolean at(String kind) {
    return token.kind().equals(kind);
  }

  private boolean accept(String kind) {
    boolean found = at(kind);
    if (found) {
      advance();
    }
    return found;
  }

  private LuaError error(String message) {
    return lexer.error(message, token);
  }

  private Token expect(String kind) {
    if (!at(kind)) {
      throw error("'" + kind + "' expected");
    }
    return advance();
  }

  private void close(String kind, Token opener) {
    if (!at(kind) && opener.line() != token.line()) {
      throw error(
          "'"
              + kind
              + "' expected (to close '"
              + opener.kind()
              + "' at line "
              + opener.line()
              + ")");
    }
    expect(kind);
  }

  private String name() {
    return (String) expect(Lexer.NAME).value();
  }

  private Expr nameAsKey() {
    return new Expr.Constant(LuaString.of(name()));
  }

  private void descend() {
    if (++nesting > NESTING_MAX) {
      throw error("chunk has too many syntax levels");
    }
  }

  private void declare(List<Variable> variables) {
    scope.locals.addAll(variables);
    if (scope.locals.size() > LOCALS_MAX) {
      throw error("function has more than " + LOCALS_MAX + " local variables");
    }
  }

  private void leave(int visible) {
    scope.locals.subList(visible, scope.locals.size()).clear();
  }

  private List<Statement> block() {
    int visible = scope.locals.size();
    List<Statement> block = statements();
    leave(visible);
    return block;
  }

  private List<Statement> statements() {
    descend();
    List<Statement> block = new ArrayList<>();
    for (boolean last = false; !last && !BLOCK_ENDS.contains(token.kind()); ) {
      last = at("return") || at("break");
      block.add(statement());
      accept(";");
    }
    nesting--;
    return block;
  }

  private Statement statement() {
    Token first = token;
    return switch (first.kind()) {
      case "if" -> conditional();
      case "while" -> {
        advance();
        yield new Statement.While(expression(), loopBody(List.of(), first));
      }
      case "do" -> {
        advance();
        List<Statement> block = block();
        close("end", first);
        yield new Statement.Do(block);
      }
      case "for" -> forLoop();
      case "repeat" -> repeat();
      case "function" -> function();
      case "local" -> local();
      case "return" -> {
        advance();
        yield new Statement.Return(
            BLOCK_ENDS.contains(token.kind()) || at(";") ? List.of() : expressions());
      }
      case "break" -> {
        advance();
        if (scope.loops == 0) {
          throw error("no loop to break");
        }
        yield new Statement.Break();
      }
      default -> callOrAssignment();
    };
  }

  private Statement conditional() {
    Token first = advance();
    List<Expr> conditions = new ArrayList<>();
    List<List<Statement>> blocks = new ArrayList<>();
    do {
      conditions.add(expression());
      expect("then");
      blocks.add(block());
    } while (accept("elseif"));
    if (accept("else")) {
      blocks.add(block());
    }
    close("end", first);
    return new Statement.If(conditions, blocks);
  }

  private List<Statement> loopBody(List<Variable> variables, Token opener) {
    int visible = scope.locals.size();
    expect("do");
    declare(variables);
    scope.loops++;
    List<Statement> block = statements();
    scope.loops--;
    leave(visible);
    close("end", opener);
    return block;
  }

  private List<Variable> variables() {
    List<Variable> variables = new ArrayList<>();
    do {
      variables.add(new Variable(name()));
    } while (accept(","));
    return variables;
  }

  private Statement forLoop() {
    Token first = advance();
    List<Variable> variables = variables();
    if (variables.size() > 1 || at("in")) {
      expect("in");
      int valuesLine = token.line();
      return new Statement.Iterate(
          variables, expressions(), loopBody(variables, first), valuesLine);
    } else if (!accept("=")) {
      throw error("'=' or 'in' expected");
    }
    Expr start = expression();
    expect(",");
    List<Expr> range =
        List.of(start, expression(), accept(",") ? expression() : new Expr.Constant(1.0));
    int rangeLine = token.line();
    return new Statement.Count(variables.getFirst(), range, loopBody(variables, first), rangeLine);
  }

  private Statement repeat() {
    Token first = advance();
    int visible = scope.locals.size();
    scope.loops++;
    List<Statement> block = statements();
    scope.loops--;
    close("until", first);
    Expr condition = expression();
    leave(visible);
    return new Statement.Repeat(block, condition);
  }

  private Statement function() {
    Token first = advance();
    Expr target = variable();
    boolean method = false;
    while (!method && (at(".") || at(":"))) {
      method = advance().kind().equals(":");
      target = new Expr.Index(target, nameAsKey(), line);
    }
    return new Statement.Assign(List.of(target), List.of(body(first, method)), first.line());
  }

  private Statement local() {
    advance();
    if (at("function")) {
      Token opener = advance();
      Variable variable = new Variable(name());
      declare(List.of(variable));
      return new Statement.DeclareFunction(variable, body(opener, false));
    }
    List<Variable> variables = variables();
    List<Expr> values = accept("=") ? expressions() : List.of();
    declare(variables);
    return new Statement.Declare(variables, values);
  }

  private Statement callOrAssignment() {
    Expr first = suffixed();
    if (first instanceof Expr.Call call) {
      return new Statement.Invoke(call);
    }
    List<Expr> targets = new ArrayList<>(List.of(assignable(first)));
    while (accept(",")) {
      targets.add(assignable(suffixed()));
    }
    expect("=");
    return new Statement.Assign(targets, expressions(), line);
  }

  private Expr assignable(Expr target) {
    if (target instanceof Expr.Call || target instanceof Expr.Group) {
      throw error("syntax error");
    }
    return target;
  }

  private Expr body(Token opener, boolean method) {
    List<Variable> parameters = new ArrayList<>(method ? List.of(new Variable("self")) : List.of());
    boolean varargs = false;
    expect("(");
    for (boolean more = !at(")"); more; more = !varargs && accept(",")) {
      if (accept("...")) {
        varargs = true;
      } else if (at(Lexer.NAME)) {
        parameters.add(new Variable(name()));
      } else {
        throw error("<name> or '...' expected");
      }
    }
    expect(")");
    Scope outer = scope;
    Scope inner = new Scope(outer, varargs);
    scope = inner;
    declare(parameters);
    if (varargs) {
      inner.arg = new Variable("arg");
      inner.locals.add(inner.arg);
    }
    List<Statement> block = statements();
    scope = outer;
    close("end", opener);
    if (inner.usesArg && inner.usesVarargs) {
      block.addFirst(new Statement.Declare(List.of(requireNonNull(inner.arg)), List.of()));
    }
    Variable arg = inner.usesArg && !inner.usesVarargs ? inner.arg : null;
    return new Expr.Body(parameters, varargs, arg, inner.captures, block);
  }

  private List<Expr> expressions() {
    List<Expr> list = new ArrayList<>();
    do {
      list.add(expression());
    } while (accept(","));
    return list;
  }

  private Expr expression() {
    return operation(0);
  }

  private static int priority(String operator) {
    return switch (operator) {
      case "or" -> 1;
      case "and" -> 2;
      case "==", "~=", "<", "<=", ">", ">=" -> 3;
      case ".." -> 4;
      case "+", "-" -> 5;
      case "*", "/", "%" -> 6;
      case "^" -> 8;
      default -> 0;
    };
  }

  /// Parses an expression whose operators bind more tightly than `floor`.
  private Expr operation(int floor) {
    descend();
    Expr left = at("not") || at("-") || at("#") ? unary() : simple();
    while (priority(token.kind()) > floor) {
      String operator = advance().kind();
      boolean toTheRight = operator.equals("..") || operator.equals("^");
      left =
          new Expr.Binary(
              operator, left, operation(priority(operator) - (toTheRight ? 1 : 0)), line);
    }
    nesting--;
    return left;
  }

  private Expr unary() {
    int op = at("not") ? Op.NOT : at("-") ? Op.NEGATE : Op.LENGTH;
    advance();
    Expr operand = operation(UNARY_PRIORITY);
    return op == Op.NEGATE && operand instanceof Expr.Constant(Double number)
        ? new Expr.Constant(-number)
        : new Expr.Unary(op, operand, line);
  }

  private Expr simple() {
    return switch (token.kind()) {
      case Lexer.NUMBER, Lexer.STRING -> new Expr.Constant(advance().value());
      case "true", "false" -> new Expr.Constant(advance().kind().equals("true"));
      case "nil" -> {
        advance();
        yield new Expr.Constant(null);
      }
      case "..." -> {
        if (!scope.varargs) {
          throw error("cannot use '...' outside a vararg function");
        }
        advance();
        scope.usesVarargs = true;
        yield new Expr.Varargs();
      }
      case "{" -> table();
      case "function" -> body(advance(), false);
      default -> suffixed();
    };
  }

  private Expr variable() {
    String name = name();
    Expr found = scope.resolve(name);
    if (scope.captures.size() > UPVALUES_MAX) {
      throw error("function has more than " + UPVALUES_MAX + " upvalues");
    }
    return found == null ? new Expr.Global(name, line) : found;
  }

  private Expr primary() {
    if (at(Lexer.NAME)) {
      return variable();
    } else if (!at("(")) {
      throw error("unexpected symbol");
    }
    Token opener = advance();
    Expr inner = expression();
    close(")", opener);
    return new Expr.Group(inner);
  }

  private Expr suffixed() {
    Expr target = primary();
    while (true) {
      if (accept(".")) {
        target = new Expr.Index(target, nameAsKey(), line);
      } else if (accept("[")) {
        target = new Expr.Index(target, expression(), expect("]").line());
      } else if (accept(":")) {
        target = call(target, name());
      } else if (at("(") || at("{") || at(Lexer.STRING)) {
        target = call(target, null);
      } else {
        return target;
      }
    }
  }

  private Expr call(Expr target, @Nullable String method) {
    int callLine = token.line();
    if (at("{") || at(Lexer.STRING)) {
      return new Expr.Call(target, method, List.of(simple()), callLine);
    } else if (!at("(")) {
      throw error("function arguments expected");
    } else if (callLine != line) {
      throw error("ambiguous syntax (function call x new statement)");
    }
    Token opener = advance();
    List<Expr> arguments = at(")") ? List.of() : expressions();
    close(")", opener);
    return new Expr.Call(target, method, arguments, callLine);
  }

  private Expr table() {
    Token opener = advance();
    List<Expr.Field> fields = new ArrayList<>();
    for (boolean more = true; more && !at("}"); more = accept(",") || accept(";")) {
      Expr key = null;
      if (accept("[")) {
        key = expression();
        expect("]");
      } else if (at(Lexer.NAME)) {
        ahead = lexer.next();
        key = ahead.kind().equals("=") ? nameAsKey() : null;
      }
      if (key != null) {
        expect("=");
      }
      fields.add(new Expr.Field(key, expression(), line));
    }
    close("}", opener);
    return new Expr.Table(fields);
  }
}
