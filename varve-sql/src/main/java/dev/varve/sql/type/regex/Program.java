package dev.varve.sql.type.regex;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;

/// The instructions of a pattern's nondeterministic automata. A node is compiled with the
/// instruction that follows it, so any two instructions can delimit an [Automaton].
final class Program {
  sealed interface Instruction {}

  record Consume(CharSet set, int next) implements Instruction {}

  record Split(int first, int second) implements Instruction {}

  record Require(Anchor anchor, int next) implements Instruction {}

  record Peek(Automaton body, boolean negated, int next) implements Instruction {}

  /// The instruction at which a whole automaton accepts.
  static final int ACCEPT = 0;

  private static final int STEPS_MAX = 500_000;

  /// The bytes that the cached states of all of the pattern's automata may still take.
  final AtomicInteger cacheBytes = new AtomicInteger(64 << 10);

  /// Maps the ASCII characters that no instruction tells apart to one number.
  final byte[] classes = new byte[128];

  private final List<Instruction> code = new ArrayList<>(List.of(new Split(ACCEPT, ACCEPT)));
  private final Set<CharSet> sets = Collections.newSetFromMap(new IdentityHashMap<>());
  private int classCount = 1;
  private int steps;

  Program() {
    refine(c -> c == '\n');
    refine(CharSet::isWord);
  }

  int size() {
    return code.size();
  }

  int classCount() {
    return classCount;
  }

  Instruction get(int index) {
    return code.get(index);
  }

  Automaton automaton(Node node, boolean backward, Regex.Guard guard) {
    return new Automaton(this, compile(node, ACCEPT, backward, guard), ACCEPT, backward, false);
  }

  /// Adds the instructions of a node, and returns the first.
  int compile(Node node, int next, boolean backward, Regex.Guard guard) {
    int entry = emit(node, next, backward, true, guard);
    guard.chargeScratch(40L * code.size());
    return entry;
  }

  /// @param constrained false inside the shape of a back reference, which repeats a group's text
  ///   but not the conditions on its surroundings
  private int emit(Node node, int next, boolean backward, boolean constrained, Regex.Guard guard) {
    if (++steps > STEPS_MAX) {
      throw PatternText.tooComplex();
    }
    if ((steps & 0xfff) == 0) {
      guard.chargeScratch(40L * code.size());
    }
    int entry = next;
    switch (node) {
      case Node.Chars(CharSet set) -> {
        if (sets.add(set)) {
          refine(set::contains);
        }
        entry = add(new Consume(set, next));
      }
      case Node.At(Anchor anchor) -> entry = constrained ? add(new Require(anchor, next)) : next;
      case Node.Look(Node body, boolean behind, boolean negated) ->
          entry = constrained ? add(new Peek(automaton(body, behind, guard), negated, next)) : next;
      case Node.Group group -> entry = emit(group.body(), next, backward, constrained, guard);
      case Node.Reference reference ->
          entry = emit(reference.shape(), next, backward, false, guard);
      case Node.Sequence(List<Node> items, int _) -> {
        for (Node item : backward ? items : items.reversed()) {
          entry = emit(item, entry, backward, constrained, guard);
        }
      }
      case Node.Choice(List<Node> branches, int _) -> {
        entry = -1;
        for (Node branch : branches) {
          int start = emit(branch, next, backward, constrained, guard);
          entry = entry < 0 ? start : add(new Split(entry, start));
        }
      }
      case Node.Repeat(Node body, int min, int max, int _) -> {
        int copies = min;
        if (max == Node.UNBOUNDED) {
          int loop = add(new Split(next, next));
          int start = emit(body, loop, backward, constrained, guard);
          code.set(loop, new Split(start, next));
          entry = copies-- > 0 ? start : loop;
        } else {
          for (int i = min; i < max; i++) {
            entry = add(new Split(emit(body, entry, backward, constrained, guard), next));
          }
        }
        for (int i = 0; i < copies; i++) {
          entry = emit(body, entry, backward, constrained, guard);
        }
      }
    }
    return entry;
  }

  private int add(Instruction instruction) {
    code.add(instruction);
    return code.size() - 1;
  }

  /// Splits each class into its members and non-members of a set.
  private void refine(IntPredicate set) {
    int[] numbers = new int[2 * classCount];
    Arrays.fill(numbers, -1);
    classCount = 0;
    for (int c = 0; c < classes.length; c++) {
      int half = 2 * classes[c] + (set.test(c) ? 1 : 0);
      if (numbers[half] < 0) {
        numbers[half] = classCount++;
      }
      classes[c] = (byte) numbers[half];
    }
  }
}
