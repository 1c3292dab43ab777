package dev.varve.lua.compile;

import static dev.varve.lua.compile.Assembler.NO_JUMPS;

import dev.varve.lua.value.LuaString;
import dev.varve.lua.value.Meter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Translates the syntax tree of a function into instructions.
public final class Compiler {
  /// Chains like `a + b + c` make a tree deeper than the parser's nesting.
  private static final int DEPTH_MAX = 400;

  /// How many list elements a constructor keeps in registers.
  private static final int LIST_BATCH = 64;

  private static final String ARITHMETIC = "+-*/%^";

  private final String chunk;
  private final Assembler out = new Assembler();
  private int depth;
  private int breaks = NO_JUMPS;

  private Compiler(String chunk, int depth) {
    this.chunk = chunk;
    this.depth = depth;
  }

  /// Compiles source text.
  ///
  /// @param chunk the name that error messages start with
  /// @throws dev.varve.lua.value.LuaError if the text is not valid
  public static Prototype compile(Meter meter, String chunk, byte[] source) {
    return new Compiler(chunk, 0).function(new Parser(new Lexer(meter, chunk, source)).chunk());
  }

  private Prototype function(Expr.Body body) {
    bind(body.parameters(), out.reserve(body.parameters().size()));
    Variable arg = body.arg();
    if (arg != null) {
      out.emit(Op.ARG_TABLE, out.free, 0, 0);
      bind(List.of(arg), out.reserve(1));
    }
    block(body.block());
    out.emit(Op.RETURN, 0, 0, 0);
    int[] captures =
        body.captures().stream()
            .mapToInt(
                source ->
                    source instanceof Expr.Local(Variable v)
                        ? v.register
                        : ~((Expr.Upvalue) source).index())
            .toArray();
    return new Prototype(chunk, body, out, captures);
  }

  /// Turns the registers from `first` on into variables.
  private void bind(List<Variable> variables, int first) {
    int register = first;
    for (Variable variable : variables) {
      variable.register = register++;
      if (variable.captured) {
        out.emit(Op.NEW_CELL, variable.register, 0, 0);
      }
    }
  }

  private void block(List<Statement> block) {
    int free = out.free;
    block.forEach(this::statement);
    out.free = free;
  }

  private void statement(Statement statement) {
    int free = out.free;
    switch (statement) {
      case Statement.Declare(var variables, var values) -> {
        bind(variables, pushExactly(values, variables.size()));
        free += variables.size();
      }
      case Statement.DeclareFunction(var variable, var body) -> {
        bind(List.of(variable), out.reserve(1));
        assign(List.of(new Expr.Local(variable)), List.of(body), out.line);
        free++;
      }
      case Statement.Assign(var targets, var values, int line) -> assign(targets, values, line);
      case Statement.Invoke(var call) -> call(Op.CALL, call, 0);
      case Statement.Do(var block) -> block(block);
      case Statement.If(var conditions, var blocks) -> conditional(conditions, blocks);
      case Statement.Return(var values) -> returning(values);
      case Statement.Break _ -> breaks = out.emit(Op.JUMP, breaks, 0, 0);
      default -> loop(statement);
    }
    out.free = free;
  }

  private void conditional(List<Expr> conditions, List<List<Statement>> blocks) {
    int ends = NO_JUMPS;
    for (int i = 0; i < blocks.size(); i++) {
      int skips = i < conditions.size() ? jumpIf(false, conditions.get(i), NO_JUMPS) : NO_JUMPS;
      block(blocks.get(i));
      if (i + 1 < blocks.size()) {
        ends = out.emit(Op.JUMP, ends, 0, 0);
      }
      out.land(skips);
    }
    out.land(ends);
  }

  private void loop(Statement loop) {
    int outerBreaks = breaks;
    int start = out.here();
    breaks = NO_JUMPS;
    switch (loop) {
      case Statement.While(var condition, var block) -> {
        breaks = jumpIf(false, condition, NO_JUMPS);
        block(block);
        out.emit(Op.LOOP, start, 0, 0);
      }
      case Statement.Repeat(var block, var condition) -> {
        block.forEach(this::statement);
        breaks = jumpIf(true, condition, breaks);
        out.emit(Op.LOOP, start, 0, 0);
      }
      case Statement.Count(var variable, var range, var block, int line) -> {
        int state = out.free;
        range.forEach(this::push);
        out.line = line;
        forBody(Op.COUNT_START, Op.COUNT, state, List.of(variable), block);
      }
      case Statement.Iterate(var variables, var values, var block, int line) -> {
        int state = pushExactly(values, 3);
        out.line = line;
        forBody(Op.JUMP, Op.ITERATE, state, variables, block);
        out.name(0, new Prototype.Name("", "(for generator)"));
      }
      default -> throw new IllegalArgumentException(loop.toString());
    }
    out.land(breaks);
    breaks = outerBreaks;
  }

  private void forBody(
      int enter, int next, int state, List<Variable> variables, List<Statement> block) {
    int line = out.line;
    int entry = out.emit(enter, NO_JUMPS, state, 0);
    bind(variables, out.reserve(variables.size()));
    block(block);
    out.land(entry);
    out.line = line;
    out.emit(next, entry + Op.WORDS, state, variables.size());
  }

  private void returning(List<Expr> values) {
    int first = out.free;
    if (values.size() == 1 && values.getFirst() instanceof Expr.Call call) {
      call(Op.TAIL_CALL, call, Op.ALL);
      out.emit(Op.RETURN, first, Op.ALL, 0);
    } else {
      out.emit(Op.RETURN, first, pushAll(values), 0);
    }
  }

  private void assign(List<Expr> targets, List<Expr> values, int line) {
    boolean single = targets.size() == 1 && values.size() == 1;
    if (single && targets.getFirst() instanceof Expr.Local(Variable v) && !v.captured) {
      evaluate(values.getFirst(), v.register);
      return;
    }
    int[] tables = new int[targets.size()];
    int[] keys = new int[targets.size()];
    for (int i = 0; i < targets.size(); i++) {
      if (targets.get(i) instanceof Expr.Index index) {
        // Copies keep `t[i], i = 1, 2` from using the new `i`.
        tables[i] = single ? operand(index.table()) : push(index.table());
        keys[i] = single ? operand(index.key()) : push(index.key());
      }
    }
    int first = single ? operand(values.getFirst()) : pushExactly(values, targets.size());
    out.line = line;
    for (int i = targets.size() - 1; i >= 0; i--) {
      switch (targets.get(i)) {
        case Expr.Local(Variable v) ->
            out.emit(v.captured ? Op.SET_CELL : Op.MOVE, v.register, first + i, 0);
        case Expr.Upvalue upvalue -> out.emit(Op.SET_UPVALUE, upvalue.index(), first + i, 0);
        case Expr.Global global -> out.emit(Op.SET_GLOBAL, 0, text(global.name()), first + i);
        case Expr other -> {
          out.emit(Op.SET, tables[i], keys[i], first + i);
          out.name(0, nameOf(((Expr.Index) other).table()));
        }
      }
    }
  }

  private int text(String name) {
    return out.constant(LuaString.of(name));
  }

  private static Prototype.@Nullable Name nameOf(Expr expr) {
    return switch (expr) {
      case Expr.Local local -> new Prototype.Name("local", local.variable().name);
      case Expr.Upvalue upvalue -> new Prototype.Name("upvalue", upvalue.name());
      case Expr.Global global -> new Prototype.Name("global", global.name());
      case Expr.Index index ->
          new Prototype.Name(
              "field", index.key() instanceof Expr.Constant(LuaString key) ? key.toString() : "?");
      case Expr.Group group -> nameOf(group.inner());
      default -> null;
    };
  }

  /// Evaluates an expression into a new register.
  private int push(Expr expr) {
    int register = out.reserve(1);
    if (expr instanceof Expr.Call || expr instanceof Expr.Table) {
      out.free--;
      pushResults(expr, 1);
    } else {
      evaluate(expr, register);
    }
    return register;
  }

  private static boolean isOpen(Expr expr) {
    return expr instanceof Expr.Call || expr instanceof Expr.Varargs;
  }

  /// Evaluates a call, `...` or a constructor at the first free register.
  private void pushResults(Expr expr, int count) {
    descend();
    switch (expr) {
      case Expr.Call call -> call(Op.CALL, call, count);
      case Expr.Table table -> table(table.fields());
      default -> out.emit(Op.VARARGS, out.free, count, 0);
    }
    out.reserve(Math.max(count, 0));
    depth--;
  }

  /// Pushes all values of a list, and returns their number or [Op#ALL].
  private int pushAll(List<Expr> values) {
    boolean open = !values.isEmpty() && isOpen(values.getLast());
    values.subList(0, values.size() - (open ? 1 : 0)).forEach(this::push);
    if (open) {
      pushResults(values.getLast(), Op.ALL);
    }
    return open ? Op.ALL : values.size();
  }

  /// Pushes a list that is cut, or filled with nils, to `count` values. Returns the first register.
  private int pushExactly(List<Expr> values, int count) {
    int first = out.free;
    for (int i = 0; i < values.size(); i++) {
      if (i == values.size() - 1 && isOpen(values.get(i))) {
        pushResults(values.get(i), Math.max(count - i, 0));
      } else {
        push(values.get(i));
      }
    }
    while (out.free < first + count) {
      push(new Expr.Constant(null));
    }
    out.free = first + count;
    return first;
  }

  /// Returns a constant or register with the expression's value.
  private int operand(Expr expr) {
    if (expr instanceof Expr.Constant constant) {
      return out.constant(constant.value());
    }
    return expr instanceof Expr.Local(Variable v) && !v.captured ? v.register : push(expr);
  }

  private void descend() {
    if (++depth > DEPTH_MAX) {
      throw Lexer.error(chunk, out.line, "function or expression too complex");
    }
  }

  /// Evaluates an expression into `target`, which only the last instruction changes.
  private void evaluate(Expr expr, int target) {
    descend();
    int free = out.free;
    switch (expr) {
      case Expr.Local(Variable v) ->
          out.emit(v.captured ? Op.GET_CELL : Op.MOVE, target, v.register, 0);
      case Expr.Upvalue upvalue -> out.emit(Op.GET_UPVALUE, target, upvalue.index(), 0);
      case Expr.Global(String name, int line) -> {
        out.line = line;
        out.emit(Op.GET_GLOBAL, target, text(name), 0);
      }
      case Expr.Index(var table, var key, int line) -> operation(Op.GET, target, table, key, line);
      case Expr.Group(var inner) -> evaluate(inner, target);
      case Expr.Unary(int op, var operand, int line) ->
          operation(op, target, operand, new Expr.Constant(null), line);
      case Expr.Binary binary -> binary(binary, target);
      case Expr.Varargs _ -> out.emit(Op.VARARGS, target, 1, 0);
      case Expr.Body body ->
          out.emit(Op.CLOSURE, target, ~out.constant(new Compiler(chunk, depth).function(body)), 0);
      case Expr.Constant _, Expr.Call _, Expr.Table _ ->
          out.emit(Op.MOVE, target, operand(expr), 0);
    }
    out.free = free;
    depth--;
  }

  private void operation(int op, int target, Expr left, Expr right, int line) {
    int b = operand(left);
    int c = operand(right);
    out.line = line;
    out.emit(op, target, b, c);
    out.name(0, nameOf(left));
    out.name(1, nameOf(right));
  }

  private void binary(Expr.Binary binary, int target) {
    String operator = binary.operator();
    if (ARITHMETIC.contains(operator)) {
      operation(
          Op.ADD + ARITHMETIC.indexOf(operator),
          target,
          binary.left(),
          binary.right(),
          binary.line());
    } else if (operator.equals("..")) {
      concatenation(binary, target);
    } else if (operator.equals("and") || operator.equals("or")) {
      int value = push(binary.left());
      int decided = out.emit(operator.equals("or") ? Op.IF_TRUE : Op.IF_FALSE, NO_JUMPS, value, 0);
      evaluate(binary.right(), value);
      out.land(decided);
      out.emit(Op.MOVE, target, value, 0);
    } else {
      int holds = jumpIf(true, binary, NO_JUMPS);
      out.emit(Op.MOVE, target, out.constant(false), 0);
      int end = out.emit(Op.JUMP, NO_JUMPS, 0, 0);
      out.land(holds);
      out.emit(Op.MOVE, target, out.constant(true), 0);
      out.land(end);
    }
  }

  private void concatenation(Expr.Binary binary, int target) {
    List<Expr> parts = new ArrayList<>();
    Expr rest = binary;
    while (rest instanceof Expr.Binary pair && pair.operator().equals("..")) {
      parts.add(pair.left());
      rest = pair.right();
    }
    parts.add(rest);
    int first = out.free;
    parts.forEach(this::push);
    out.line = binary.line();
    out.emit(Op.CONCAT, target, first, parts.size());
    for (int i = 0; i < parts.size(); i++) {
      out.name(i, nameOf(parts.get(i)));
    }
  }

  /// Adds to a list the jumps that are taken if the condition's truth is `expected`.
  private int jumpIf(boolean expected, Expr condition, int jumps) {
    descend();
    int free = out.free;
    int result =
        switch (condition) {
          case Expr.Group(var inner) -> jumpIf(expected, inner, jumps);
          case Expr.Unary unary when unary.op() == Op.NOT ->
              jumpIf(!expected, unary.operand(), jumps);
          case Expr.Binary binary when binary.operator().equals(expected ? "or" : "and") ->
              jumpIf(expected, binary.right(), jumpIf(expected, binary.left(), jumps));
          case Expr.Binary binary when binary.operator().equals(expected ? "and" : "or") -> {
            int skips = jumpIf(!expected, binary.left(), NO_JUMPS);
            int taken = jumpIf(expected, binary.right(), jumps);
            out.land(skips);
            yield taken;
          }
          case Expr.Binary binary when "=~<>".indexOf(binary.operator().charAt(0)) >= 0 ->
              comparison(expected, binary, jumps);
          default -> out.emit(expected ? Op.IF_TRUE : Op.IF_FALSE, jumps, operand(condition), 0);
        };
    out.free = free;
    depth--;
    return result;
  }

  private int comparison(boolean expected, Expr.Binary binary, int jumps) {
    String operator = binary.operator();
    int left = operand(binary.left());
    int right = operand(binary.right());
    int op =
        switch (operator) {
          case "<", ">" -> Op.IF_LESS;
          case "<=", ">=" -> Op.IF_AT_MOST;
          default -> Op.IF_EQUAL;
        };
    boolean swap = operator.startsWith(">");
    out.line = binary.line();
    return out.emit(
        op + (expected == operator.equals("~=") ? 1 : 0),
        jumps,
        swap ? right : left,
        swap ? left : right);
  }

  /// Leaves the results at the first free register, without reserving them.
  private void call(int op, Expr.Call call, int results) {
    int base = out.free;
    String method = call.method();
    if (method == null) {
      push(call.target());
    } else {
      operation(
          Op.METHOD, base, call.target(), new Expr.Constant(LuaString.of(method)), call.line());
      out.free = base;
      out.reserve(2);
    }
    int count = pushAll(call.arguments());
    out.line = call.line();
    out.emit(op, base, count == Op.ALL || method == null ? count : count + 1, results);
    out.name(0, method == null ? nameOf(call.target()) : new Prototype.Name("method", method));
    out.free = base;
  }

  /// Leaves the table at the first free register, without reserving it.
  private void table(List<Expr.Field> fields) {
    int table = out.reserve(1);
    int elements = (int) fields.stream().filter(field -> field.key() == null).count();
    out.emit(Op.NEW_TABLE, table, elements, fields.size() - elements);
    int stored = 0;
    int pending = 0;
    for (Expr.Field field : fields) {
      Expr key = field.key();
      if (key != null) {
        operation(Op.SET, table, key, field.value(), field.line());
        out.free = table + 1 + pending;
      } else if (field == fields.getLast() && isOpen(field.value())) {
        pushResults(field.value(), Op.ALL);
        pending = Op.ALL;
      } else {
        push(field.value());
        pending++;
      }
      if (pending == LIST_BATCH || (pending != 0 && field == fields.getLast())) {
        out.emit(Op.SET_LIST, table, pending, stored + 1);
        out.free = table + 1;
        stored += pending;
        pending = 0;
      }
    }
    out.free = table;
  }
}
