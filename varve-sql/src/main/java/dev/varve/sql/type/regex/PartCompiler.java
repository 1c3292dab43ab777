package dev.varve.sql.type.regex;

import java.util.ArrayList;
import java.util.List;

/// Builds the [Part]s of a pattern.
final class PartCompiler {
  private static final int DIVIDED = Node.CAPTURES | Node.REFERS;

  private final Program program = new Program();
  private final boolean ignoreCase;
  private final Regex.Guard guard;

  PartCompiler(boolean ignoreCase, Regex.Guard guard) {
    this.ignoreCase = ignoreCase;
    this.guard = guard;
  }

  Part compile(Node node) {
    if (!node.has(DIVIDED)) {
      return new Part.Plain();
    }
    return switch (node) {
      case Node.Group group -> new Part.Capture(group.number(), compile(group.body()));
      case Node.Reference reference -> new Part.Reference(reference.number(), 1, 1, ignoreCase);
      case Node.Sequence sequence -> sequence(merged(sequence.items()));
      case Node.Choice choice -> new Part.Choice(pieces(choice.branches()));
      case Node.Repeat repeat -> repeat(repeat);
      case Node.Chars _, Node.At _, Node.Look _ -> new Part.Plain();
    };
  }

  /// Joins neighbours that have no groups and the same preference: they choose their length as one.
  private static List<Node> merged(List<Node> items) {
    List<Node> merged = new ArrayList<>();
    int start = 0;
    int traits = 0;
    for (int i = 0; i <= items.size(); i++) {
      traits = i < items.size() ? Node.combine(traits, items.get(i).traits()) : Node.MIXED;
      if ((traits & (DIVIDED | Node.MIXED)) != 0) {
        if (start < i) {
          merged.add(Node.sequence(items.subList(start, i)));
        }
        merged.addAll(items.subList(i, Math.min(i + 1, items.size())));
        start = i + 1;
        traits = 0;
      }
    }
    return merged;
  }

  private List<Part.Piece> pieces(List<Node> nodes) {
    List<Part.Piece> pieces = new ArrayList<>();
    for (Node node : nodes) {
      pieces.add(piece(node));
    }
    return pieces;
  }

  private Part.Piece piece(Node node) {
    return new Part.Piece(
        compile(node), program.automaton(node, false, guard), node.has(Node.LAZY));
  }

  private Part sequence(List<Node> items) {
    int[] stops = new int[items.size()];
    int entry = Program.ACCEPT;
    for (int i = 1; i < items.size(); i++) {
      stops[i - 1] = entry;
      entry = program.compile(items.get(i), entry, true, guard);
    }
    List<Automaton> rests = new ArrayList<>();
    stops[items.size() - 1] = entry;
    for (int stop : stops) {
      rests.add(new Automaton(program, entry, stop, true, false));
    }
    return new Part.Sequence(pieces(items), rests);
  }

  private Part repeat(Node.Repeat repeat) {
    Node body = repeat.body();
    if (body instanceof Node.Reference reference) {
      return new Part.Reference(reference.number(), repeat.min(), repeat.max(), ignoreCase);
    }
    if (repeat.min() > 0 && !body.has(Node.REFERS)) {
      // Only the last round captures, so the rounds before it need no dividing.
      int max = repeat.max() == Node.UNBOUNDED ? Node.UNBOUNDED : repeat.max() - 1;
      int preference = repeat.traits() & (Node.GREEDY | Node.LAZY);
      return sequence(List.of(new Node.Repeat(body, repeat.min() - 1, max, preference), body));
    }
    Automaton rest = program.automaton(Node.repeat(body, 0, Node.UNBOUNDED, 0), true, guard);
    return new Part.Loop(piece(body), rest, repeat.min(), repeat.max(), body.has(Node.REFERS));
  }
}
