package dev.varve.sql.type.regex;

import dev.varve.sql.type.regex.Flags.Syntax;
import dev.varve.sql.type.regex.PatternText.Malformed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Parses PostgreSQL's advanced, extended and basic regular expressions.
final class RegexParser {
  /// Bounds the recursion of the parser, the compiler and the search for groups.
  private static final int DEPTH_MAX = 100;

  private static final int COUNT_MAX = 255;
  private static final String BAD_QUANTIFIER = "quantifier operand invalid";
  private static final String BAD_COUNT = "invalid repetition count(s)";
  private static final String UNBALANCED = "parentheses () not balanced";

  private final PatternText in;
  private final Map<Integer, Node> closedGroups = new HashMap<>();
  private final Map<Integer, Node> literals = new HashMap<>();
  private Flags flags;
  private int groups;
  private int depth;
  private int looks;

  RegexParser(String pattern, Flags flags) {
    in = new PatternText(pattern);
    this.flags = flags;
  }

  /// Rejects what Varve adds to the syntax of PostgreSQL.
  RegexParser standard() {
    in.properties = false;
    return this;
  }

  int groups() {
    return groups;
  }

  boolean ignoresCase() {
    return flags.ignoreCase();
  }

  Node parse() {
    options();
    if (flags.syntax() == Syntax.LITERAL) {
      List<Node> items = new ArrayList<>();
      while (!in.atEnd()) {
        items.add(literal(in.next()));
      }
      return Node.sequence(items);
    }
    Node root = choice();
    if (!in.atEnd()) {
      throw new Malformed(UNBALANCED);
    }
    return root;
  }

  private void options() {
    if (flags.syntax() != Syntax.LITERAL && in.accept("***=")) {
      flags = flags.with(Syntax.LITERAL);
    } else if (flags.syntax() != Syntax.LITERAL && in.accept("***:")) {
      flags = flags.with(Syntax.ADVANCED);
    }
    if (advanced() && Character.isLetter(in.peek(2)) && in.accept("(?")) {
      while (!in.accept(")")) {
        Flags changed = in.atEnd() ? null : flags.with(in.next());
        if (changed == null) {
          throw new Malformed("invalid embedded option");
        }
        flags = changed;
      }
    }
  }

  private boolean advanced() {
    return flags.syntax() == Syntax.ADVANCED;
  }

  private boolean basic() {
    return flags.syntax() == Syntax.BASIC;
  }

  private void skipIgnored() {
    while (true) {
      if (flags.expanded() && CharSet.isSpace(in.peek(0))) {
        in.next();
      } else if (flags.expanded() && in.sees("#")) {
        in.skipPast('\n');
      } else if (advanced() && in.sees("(?#")) {
        in.skipPast(')');
      } else {
        return;
      }
    }
  }

  private Node choice() {
    List<Node> branches = new ArrayList<>();
    do {
      List<Node> items = new ArrayList<>();
      for (skipIgnored(); !atBranchEnd(); skipIgnored()) {
        Node constraint = constraint(items.isEmpty());
        items.add(constraint != null ? constraint : quantified(atom()));
      }
      branches.add(Node.sequence(items));
    } while (!basic() && in.accept("|"));
    return Node.choice(branches);
  }

  private boolean atBranchEnd() {
    return in.atEnd()
        || (basic() ? in.sees("\\)") : in.sees("|") || (in.sees(")") && (advanced() || depth > 0)));
  }

  private @Nullable Node constraint(boolean first) {
    if ((first || !basic()) && in.accept("^")) {
      return new Node.At(flags.anchorsAtNewline() ? Anchor.LINE_START : Anchor.TEXT_START);
    }
    if ((!basic() || in.peek(1) < 0 || in.sees("$\\)")) && in.accept("$")) {
      return new Node.At(flags.anchorsAtNewline() ? Anchor.LINE_END : Anchor.TEXT_END);
    }
    if (in.accept("[[:<:]]") || (basic() && in.accept("\\<"))) {
      return new Node.At(Anchor.WORD_START);
    }
    if (in.accept("[[:>:]]") || (basic() && in.accept("\\>"))) {
      return new Node.At(Anchor.WORD_END);
    }
    return !advanced() ? null : in.sees("\\") ? escapedAnchor() : look();
  }

  private @Nullable Node escapedAnchor() {
    Anchor anchor =
        switch (in.peek(1)) {
          case 'A' -> Anchor.TEXT_START;
          case 'Z' -> Anchor.TEXT_END;
          case 'm' -> Anchor.WORD_START;
          case 'M' -> Anchor.WORD_END;
          case 'y' -> Anchor.BOUNDARY;
          case 'Y' -> Anchor.NO_BOUNDARY;
          default -> null;
        };
    if (anchor == null) {
      return null;
    }
    in.at += 2;
    return new Node.At(anchor);
  }

  private @Nullable Node look() {
    for (String opening : new String[] {"(?=", "(?!", "(?<=", "(?<!"}) {
      if (in.accept(opening)) {
        looks++;
        Node body = enclosed();
        looks--;
        return new Node.Look(body, opening.contains("<"), opening.endsWith("!"));
      }
    }
    return null;
  }

  private Node enclosed() {
    if (++depth > DEPTH_MAX) {
      throw PatternText.tooComplex();
    }
    Node body = choice();
    if (!in.accept(basic() ? "\\)" : ")")) {
      throw new Malformed(UNBALANCED);
    }
    depth--;
    return body;
  }

  private Node atom() {
    if (advanced() && in.accept("(?:")) {
      return enclosed();
    }
    if (in.accept(basic() ? "\\(" : "(")) {
      return looks > 0 ? enclosed() : group(++groups);
    }
    if (basic() ? in.sees("\\{") : atBound() || "*+?".indexOf(in.peek(0)) >= 0) {
      throw new Malformed(BAD_QUANTIFIER);
    }
    IntPredicate property = advanced() ? Properties.read(in) : null;
    if (property != null) {
      return new Node.Chars(
          new CharSet(flags.ignoreCase() ? CharSet.ignoringCase(property) : property));
    }
    int c = in.next();
    return switch (c) {
      case '.' -> new Node.Chars(flags.stopsAtNewline() ? CharSet.NOT_NEWLINE : CharSet.ALL);
      case '[' -> new Node.Chars(in.bracket(flags));
      case '\\' -> escape();
      default -> literal(c);
    };
  }

  private Node group(int number) {
    Node body = enclosed();
    closedGroups.put(number, body);
    return new Node.Group(body, number, body.traits() | Node.CAPTURES);
  }

  private Node escape() {
    if (in.atEnd()) {
      throw new Malformed(PatternText.BAD_ESCAPE);
    }
    if (in.peek(0) >= '1' && in.peek(0) <= '9' && flags.syntax() != Syntax.EXTENDED) {
      int start = in.at;
      int number = in.number(10, 1, basic() ? 1 : 255);
      if (in.at == start + 1 || number <= groups) {
        return reference(number);
      }
      in.at = start;
    }
    if (!advanced()) {
      return literal(in.next());
    }
    IntPredicate shorthand = CharSet.shorthand(in.peek(0));
    if (shorthand == null) {
      return literal(in.escapedCharacter());
    }
    in.next();
    return new Node.Chars(new CharSet(shorthand));
  }

  private Node reference(int number) {
    Node group = closedGroups.get(number);
    if (group == null || looks > 0) {
      throw new Malformed("invalid backreference number");
    }
    return new Node.Reference(
        number,
        group.has(Node.REFERS)
            ? Node.repeat(new Node.Chars(CharSet.ALL), 0, Node.UNBOUNDED, 0)
            : group);
  }

  private Node literal(int point) {
    int lower = flags.ignoreCase() ? Character.toLowerCase(point) : point;
    int upper = flags.ignoreCase() ? Character.toUpperCase(point) : point;
    return literals.computeIfAbsent(
        point, _ -> new Node.Chars(new CharSet(c -> c == point || c == lower || c == upper)));
  }

  private boolean atBound() {
    int start = in.at;
    boolean brace = in.accept("{");
    while (brace && flags.expanded() && CharSet.isSpace(in.peek(0))) {
      in.next();
    }
    boolean bound = brace && CharSet.isDigit(in.peek(0));
    in.at = start;
    return bound;
  }

  private Node quantified(Node atom) {
    skipIgnored();
    if (in.accept("*")) {
      return Node.repeat(atom, 0, Node.UNBOUNDED, preference());
    }
    if (basic()) {
      return in.accept("\\{") ? bounded(atom) : atom;
    }
    if (in.accept("+")) {
      return Node.repeat(atom, 1, Node.UNBOUNDED, preference());
    }
    if (in.accept("?")) {
      return Node.repeat(atom, 0, 1, preference());
    }
    return atBound() && in.accept("{") ? bounded(atom) : atom;
  }

  private int preference() {
    return advanced() && in.accept("?") ? Node.LAZY : Node.GREEDY;
  }

  private Node bounded(Node atom) {
    int min = count(0);
    boolean range = in.accept(",");
    int max = range ? count(Node.UNBOUNDED) : min;
    if (in.atEnd()) {
      throw new Malformed("braces {} not balanced");
    }
    if (min > max || !in.accept(basic() ? "\\}" : "}")) {
      throw new Malformed(BAD_COUNT);
    }
    int preference = preference();
    return Node.repeat(atom, min, max, range ? preference : 0);
  }

  private int count(int absent) {
    skipIgnored();
    if (!CharSet.isDigit(in.peek(0))) {
      return absent;
    }
    int count = in.number(10, 1, Integer.MAX_VALUE);
    if (count > COUNT_MAX) {
      throw new Malformed(BAD_COUNT);
    }
    skipIgnored();
    return count;
  }
}
