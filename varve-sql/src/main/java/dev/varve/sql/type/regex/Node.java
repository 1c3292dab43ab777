package dev.varve.sql.type.regex;

import java.util.List;

/// The syntax tree of a pattern.
sealed interface Node {
  /// The node prefers its longest match.
  int GREEDY = 1;

  /// The node prefers its shortest match.
  int LAZY = 2;

  /// The node has parts with both preferences.
  int MIXED = 4;

  int CAPTURES = 8;
  int REFERS = 16;
  int UNBOUNDED = Integer.MAX_VALUE;

  /// Returns the bits above that apply to this node.
  default int traits() {
    return 0;
  }

  default boolean has(int anyOf) {
    return (traits() & anyOf) != 0;
  }

  /// Returns the traits of two consecutive parts. The first preference wins.
  static int combine(int first, int second) {
    int both = first | second;
    int preferences = GREEDY | LAZY;
    return (both & ~preferences)
        | ((both & preferences) == preferences ? MIXED : 0)
        | (((first & preferences) != 0 ? first : second) & preferences);
  }

  private static int combine(int first, List<Node> nodes) {
    return nodes.stream().mapToInt(Node::traits).reduce(first, Node::combine);
  }

  static Node sequence(List<Node> items) {
    return items.size() == 1 ? items.getFirst() : new Sequence(items, combine(0, items));
  }

  static Node choice(List<Node> branches) {
    return branches.size() == 1
        ? branches.getFirst()
        : new Choice(branches, combine(GREEDY, branches));
  }

  /// @param preference [#GREEDY], [#LAZY], or 0 for that of the body
  static Node repeat(Node body, int min, int max, int preference) {
    return max == 0
        ? sequence(List.of())
        : new Repeat(body, min, max, combine(preference, body.traits()));
  }

  record Chars(CharSet set) implements Node {}

  record At(Anchor anchor) implements Node {}

  record Look(Node body, boolean behind, boolean negated) implements Node {}

  record Sequence(List<Node> items, int traits) implements Node {}

  record Choice(List<Node> branches, int traits) implements Node {}

  record Repeat(Node body, int min, int max, int traits) implements Node {}

  record Group(Node body, int number, int traits) implements Node {}

  /// A back reference.
  ///
  /// @param shape matches at least every text that the group can capture
  record Reference(int number, Node shape) implements Node {
    @Override
    public int traits() {
      return REFERS;
    }
  }
}
