package dev.varve.sql.type.regex;

import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/// Matches by PostgreSQL's rules: the match that starts first, and of those the longest, or the
/// shortest if the pattern's first quantifier is non-greedy.
///
/// An [Automaton] finds the extent of the match, and [Part] then divides it among the groups. An
/// automaton only approximates a back reference, so with those each candidate extent is divided
/// until one fits.
final class PosixRegex extends Regex {
  private final Node root;
  private final int groups;
  private final boolean ignoreCase;
  private final int size;
  private final Automaton whole;

  /// Null if a match can start only at the start of the text.
  private final @Nullable Automaton search;

  private volatile @Nullable Part parts;

  PosixRegex(RegexParser parser, Guard guard) {
    root = parser.parse();
    groups = parser.groups();
    ignoreCase = parser.ignoresCase();
    Program program = new Program();
    whole = program.automaton(root, false, guard);
    size = program.size();
    boolean anchored =
        root instanceof Node.Sequence sequence
            && !sequence.items().isEmpty()
            && sequence.items().getFirst().equals(new Node.At(Anchor.TEXT_START));
    search = anchored ? null : whole.searching();
  }

  @Override
  boolean isSmall() {
    return size < 2000;
  }

  @Override
  public int groups() {
    return groups;
  }

  @Override
  public boolean test(String text, Guard guard) {
    if (root.has(Node.REFERS)) {
      return find(text, 0, false, guard) != null;
    }
    Subject subject = new Subject(text, guard);
    return (search == null ? whole.end(subject, 0, text.length(), true) : search.search(subject, 0))
        >= 0;
  }

  @Override
  public int @Nullable [] find(String text, int from, boolean wanted, Guard guard) {
    Subject subject = new Subject(text, guard);
    boolean divides = root.has(Node.REFERS) || (wanted && root.has(Node.CAPTURES));
    int[] match = new int[divides || wanted ? 2 * groups + 2 : 2];
    Arrays.fill(match, -1);
    int last = search == null ? 0 : text.length();
    int start = search == null ? from : search.search(subject, from);
    while (start >= 0 && start <= last) {
      int end =
          root.has(Node.REFERS)
              ? verifiedEnd(subject, start, match)
              : whole.end(subject, start, text.length(), root.has(Node.LAZY));
      if (end >= 0) {
        if (divides && !root.has(Node.REFERS)) {
          parts(guard).divide(subject, start, end, match);
        }
        match[0] = start;
        match[1] = end;
        return match;
      }
      start += Character.charCount(subject.beside(start, false));
    }
    return null;
  }

  private int verifiedEnd(Subject subject, int start, int[] match) {
    BitSet lengths = whole.lengths(subject, start, subject.text.length());
    for (int length; (length = Part.take(lengths, root.has(Node.LAZY))) >= 0; ) {
      Arrays.fill(match, -1);
      if (parts(subject.guard).divide(subject, start, start + length, match)) {
        return start + length;
      }
    }
    return -1;
  }

  private Part parts(Guard guard) {
    Part known = parts;
    if (known == null) {
      known = new PartCompiler(ignoreCase, guard).compile(root);
      parts = known;
    }
    return known;
  }
}
