package dev.varve.sql.syntax;

import dev.varve.sql.syntax.Pl.Step;
import dev.varve.sql.syntax.Pl.Visible;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Strict;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.LongConsumer;

/// Parses the body of a PL/pgSQL routine: its blocks, declarations and control structures.
public final class PlParser {
  /// The form that `RETURN` must have.
  public enum Returns {
    VALUE,
    NOTHING,
    /// Nothing, because the routine has output parameters.
    OUTPUTS,
    SET,
    SET_OF_OUTPUTS
  }

  /// The name of the variable that holds the operand of `CASE`.
  private static final String OPERAND = "case operand";

  private final PlReader body;
  private final Tokens in;
  private final PlCommandParser commands;

  private PlParser(PlReader body, Returns returns) {
    this.body = body;
    in = body.in;
    commands = new PlCommandParser(body, returns);
  }

  /// Parses a body.
  ///
  /// @param given the names of each variable that exists already
  /// @param memory receives the changes in the estimated size of the tree
  public static Pl.Program parse(
      String text, String label, List<List<String>> given, Returns returns, LongConsumer memory) {
    PlReader body = new PlReader(Strict.isOn() ? LongNames.cutAll(text) : text, label, memory);
    for (List<String> names : given) {
      int slot = body.declare(names.getLast(), null, false);
      names.subList(0, names.size() - 1).forEach(name -> body.alias(name, slot));
    }
    Tokens in = body.in;
    String conflict = "error";
    while (in.accept("#")) {
      if (!in.at("variable_conflict")) {
        throw in.at("print_strict_params") || in.at("option")
            ? in.unsupported("this option")
            : in.expected("VARIABLE_CONFLICT");
      }
      in.next();
      if (!in.at("error") && !in.at("use_variable") && !in.at("use_column")) {
        throw in.expected("ERROR, USE_VARIABLE or USE_COLUMN");
      }
      conflict = in.next().text();
    }
    PlParser parser = new PlParser(body, returns);
    Step block = parser.block(parser.label());
    in.accept(";");
    if (in.peek().kind() != Token.Kind.END) {
      throw in.expected("the end of the body");
    }
    in.report();
    return new Pl.Program(block, List.copyOf(body.variables), conflict, body.sqlCount);
  }

  private String label() {
    if (!in.accept("<<")) {
      return "";
    }
    String label = in.label().text();
    in.expect(">>");
    return label;
  }

  private void endLabel(String label) {
    if (!PlReader.nameOf(in.peek()).isEmpty()) {
      if (!in.peek().text().equals(label)) {
        throw body.error(
            "the label " + Names.quote(in.peek().text()) + " is not that of the block or loop");
      }
      in.next();
    }
  }

  private Step block(String label) {
    Visible outer = body.names;
    body.open(label, false);
    List<Integer> declared = new ArrayList<>();
    Set<String> names = new HashSet<>();
    if (in.accept("declare")) {
      while (!in.at("begin")) {
        if (!in.accept("declare")) {
          declaration(names, declared);
        }
      }
    }
    int line = body.line();
    in.expect("begin");
    List<Step> steps = steps();
    List<Pl.Handler> handlers = new ArrayList<>();
    if (in.accept("exception")) {
      int state = body.declare("sqlstate", "text", true);
      body.declare("sqlerrm", "text", true);
      do {
        in.expect("when");
        List<String> conditions = new ArrayList<>();
        do {
          conditions.add(body.condition());
        } while (in.accept("or"));
        in.expect("then");
        handlers.add(new Pl.Handler(conditions, state, steps()));
      } while (in.at("when"));
    }
    in.expect("end");
    endLabel(label);
    body.names = outer;
    return new Step(line, "statement block", new Pl.Block(label, declared, steps, handlers));
  }

  private void declaration(Set<String> names, List<Integer> declared) {
    int line = body.line();
    if (!names.add(in.peek().text())) {
      throw body.error("variable " + Names.quote(in.peek().text()) + " is declared twice");
    }
    String name = in.label().text();
    if (in.accept("alias", "for")) {
      body.alias(name, body.variable());
    } else if (in.at("cursor") || in.at("scroll") || (in.at("no") && in.peek(1).is("scroll"))) {
      declared.add(cursor(name, line));
    } else {
      boolean constant = in.accept("constant");
      RoutineCommand.TypeReference type = RoutineParser.type(in);
      if (in.at("collate")) {
        if (!type.path().isEmpty()) {
          throw in.unsupported("COLLATE after %TYPE");
        }
        type =
            new RoutineCommand.TypeReference(
                new CollationParser(in).collated(type.name()), List.of(), false);
      }
      boolean notNull = in.accept("not", "null");
      Pl.Sql initial = in.acceptAny(":=", "=", "default") ? body.expression(";") : null;
      if (notNull && initial == null) {
        throw in.error(
            SqlState.NULL_VALUE_NOT_ALLOWED,
            "variable " + Names.quote(name) + " is NOT NULL and needs a default");
      }
      declared.add(
          body.declare(
              new Pl.Variable(name, line, type, body.names, constant, notNull, initial, null)));
    }
    in.expect(";");
  }

  private int cursor(String name, int line) {
    Boolean scroll = commands.scroll();
    in.expect("cursor");
    Visible outer = body.names;
    body.open(name, false);
    List<Integer> arguments =
        !in.at("(")
            ? List.of()
            : in.parenthesized(
                () ->
                    body.declare(
                        new Pl.Variable(
                            in.label().text(),
                            line,
                            RoutineParser.type(in),
                            body.names,
                            false,
                            false,
                            null,
                            null)));
    if (!in.accept("is")) {
      in.expect("for");
    }
    int start = in.position();
    Pl.Cursor cursor = new Pl.Cursor(scroll, arguments, body.sql(body.textUntil(";"), start));
    body.names = outer;
    RoutineCommand.TypeReference type =
        new RoutineCommand.TypeReference(
            new TypeName("refcursor", List.of(), start), List.of(), false);
    return body.declare(new Pl.Variable(name, line, type, outer, false, false, null, cursor));
  }

  private List<Step> steps() {
    int outer = in.enter();
    List<Step> steps = new ArrayList<>();
    while (commands.atAssignment()
        || !(in.at("end")
            || in.at("else")
            || in.at("elsif")
            || in.at("elseif")
            || in.at("when")
            || in.at("exception"))) {
      if (!in.accept("null", ";")) {
        steps.add(step());
        in.expect(";");
      }
    }
    in.leave(outer);
    return steps;
  }

  private Step step() {
    if (commands.atAssignment()) {
      return commands.step();
    }
    String label = label();
    int line = body.line();
    if (in.at("declare") || in.at("begin")) {
      return block(label);
    }
    if (in.at("loop") || in.at("while") || in.at("for") || in.at("foreach")) {
      return loop(label, line);
    }
    if (!label.isEmpty()) {
      throw in.expected("a block or a loop");
    }
    if (in.accept("if")) {
      return new Step(line, "IF", conditional());
    }
    if (in.accept("case")) {
      return new Step(line, "CASE", choice());
    }
    return in.at("exit") || in.at("continue") ? exit(line) : commands.step();
  }

  private Pl conditional() {
    List<Pl.Branch> branches = new ArrayList<>();
    do {
      Pl.Sql condition = body.expression("then");
      in.expect("then");
      branches.add(new Pl.Branch(condition, steps()));
    } while (in.acceptAny("elsif", "elseif"));
    List<Step> otherwise = in.accept("else") ? steps() : List.of();
    in.expect("end", "if");
    return new Pl.If(null, branches, otherwise);
  }

  private Pl choice() {
    Visible outer = body.names;
    Pl.Sql value = in.at("when") ? null : body.expression("when");
    Pl.Assign operand =
        value == null
            ? null
            : new Pl.Assign(new Pl.Target(body.declare(OPERAND, null, false), null), value);
    List<Pl.Branch> branches = new ArrayList<>();
    do {
      in.expect("when");
      int start = in.position();
      String test = body.textUntil("then");
      String prefix = operand == null ? "" : Parser.quote(OPERAND) + " IN (";
      Pl.Sql condition =
          body.select(operand == null ? test : prefix + test + ")", start - prefix.length());
      in.expect("then");
      branches.add(new Pl.Branch(condition, steps()));
    } while (in.at("when"));
    List<Step> otherwise = in.accept("else") ? steps() : null;
    in.expect("end", "case");
    body.names = outer;
    return new Pl.If(operand, branches, otherwise);
  }

  private Step loop(String label, int line) {
    Visible outer = body.names;
    body.open(label, true);
    Pl.Control control =
        in.accept("for")
            ? forControl()
            : in.accept("foreach")
                ? elements()
                : new Pl.While(in.accept("while") ? body.expression("loop") : null);
    in.expect("loop");
    List<Step> steps = steps();
    in.expect("end", "loop");
    endLabel(label);
    body.names = outer;
    String name =
        switch (control) {
          case Pl.While loop -> loop.condition() == null ? "LOOP" : "WHILE";
          case Pl.Range _ -> "FOR with integer loop variable";
          case Pl.Rows rows ->
              rows.source().dynamic() ? "FOR over EXECUTE statement" : "FOR over SELECT rows";
          case Pl.OverCursor _ -> "FOR over cursor";
          case Pl.Elements _ -> "FOREACH over array";
        };
    return new Step(line, name, new Pl.Loop(label, control, steps));
  }

  private Pl.Control elements() {
    List<Pl.Target> targets = in.list(body::target);
    int slice = in.accept("slice") ? (int) in.integer(ArrayValue.DIMENSIONS_MAX) : 0;
    in.expect("in", "array");
    return new Pl.Elements(targets, slice, body.expression("loop"));
  }

  private Pl.Control forControl() {
    int cursor = in.peek(1).is("in") ? body.names.find(PlReader.nameOf(in.peek(2))) : -1;
    boolean overCursor = cursor >= 0 && body.variables.get(cursor).cursor() != null;
    if (!overCursor && !isRange()) {
      List<Pl.Target> targets = in.list(body::target);
      in.expect("in");
      return new Pl.Rows(targets, body.source("loop"));
    }
    String name = in.label().text();
    in.expect("in");
    if (overCursor) {
      Pl.Open open = commands.bound(body.variable());
      return new Pl.OverCursor(new Pl.Target(body.declare(name, "record", false), null), open);
    }
    boolean reverse = in.accept("reverse");
    Pl.Sql first = body.expression("..");
    in.expect("..");
    Pl.Sql last = body.expression("loop", "by");
    Pl.Sql step = in.accept("by") ? body.expression("loop") : null;
    return new Pl.Range(body.declare(name, "integer", false), reverse, first, last, step);
  }

  private boolean isRange() {
    Lexer ahead = new Lexer(body.text, in.position());
    Token token = ahead.next();
    while (!token.is("..")
        && !token.is("loop")
        && !token.is(";")
        && token.kind() != Token.Kind.END) {
      token = ahead.next();
    }
    return token.is("..");
  }

  private Step exit(int line) {
    String word = in.next().text().toUpperCase(Locale.ROOT);
    String label = in.at("when") || in.at(";") ? "" : in.label().text();
    Visible target = body.names;
    while (target != null
        && !(target.slot == Visible.LABEL
            && (label.isEmpty() ? target.isLoop : target.name.equals(label)))) {
      target = target.outer;
    }
    boolean continues = word.equals("CONTINUE");
    if (target == null || (continues && !target.isLoop)) {
      throw body.error(
          word
              + " needs an enclosing loop"
              + (label.isEmpty() ? "" : " with the label " + Names.quote(label)));
    }
    return new Step(
        line, word, new Pl.Exit(continues, label, in.accept("when") ? body.expression(";") : null));
  }
}
