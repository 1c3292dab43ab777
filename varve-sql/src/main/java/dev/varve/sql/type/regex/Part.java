package dev.varve.sql.type.regex;

import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/// Divides a match among the groups of a pattern. Earlier parts choose their length first.
///
/// The recursion follows the nesting of the pattern, never the length of the text. Choices are
/// undone only if a back reference or a bound on rounds fails.
sealed interface Part {
  /// Records the groups for a range that this part's automaton matches.
  ///
  /// @return false if a back reference fails
  boolean divide(Subject subject, int start, int end, int[] match);

  /// Marks this part's groups as not matched.
  default void clear(int[] match) {}

  /// Removes and returns the least or greatest member, or returns -1.
  static int take(BitSet set, boolean least) {
    int member = least ? set.nextSetBit(0) : set.length() - 1;
    if (member >= 0) {
      set.clear(member);
    }
    return member;
  }

  /// A part with its automaton and its preference.
  record Piece(Part part, Automaton automaton, boolean lazy) {
    /// Returns the next preferred end after `tried`, which is -1 at first; or -1.
    ///
    /// @param rests the distances from `end` at which the following parts can start
    int nextEnd(Subject subject, int start, int end, BitSet rests, int tried) {
      if (lazy && tried < 0) {
        int shortest = automaton.end(subject, start, end, true);
        if (shortest < 0 || rests.get(end - shortest)) {
          return shortest;
        }
      }
      BitSet lengths = automaton.lengths(subject, start, lazy || tried < 0 ? end : tried - 1);
      int length = lazy ? Math.max(tried - start, -1) : lengths.length();
      do {
        length = lazy ? lengths.nextSetBit(length + 1) : lengths.previousSetBit(length - 1);
      } while (length >= 0 && !rests.get(end - start - length));
      return length < 0 ? -1 : start + length;
    }

    boolean divide(Subject subject, int start, int end, int[] match) {
      part.clear(match);
      return part.divide(subject, start, end, match);
    }
  }

  record Plain() implements Part {
    @Override
    public boolean divide(Subject subject, int start, int end, int[] match) {
      return true;
    }
  }

  record Capture(int number, Part body) implements Part {
    @Override
    public boolean divide(Subject subject, int start, int end, int[] match) {
      match[2 * number] = start;
      match[2 * number + 1] = end;
      return body.divide(subject, start, end, match);
    }

    @Override
    public void clear(int[] match) {
      match[2 * number] = -1;
      match[2 * number + 1] = -1;
      body.clear(match);
    }
  }

  record Reference(int number, int min, int max, boolean ignoreCase) implements Part {
    @Override
    public boolean divide(Subject subject, int start, int end, int[] match) {
      int from = match[2 * number];
      int length = match[2 * number + 1] - from;
      if (from < 0 || length == 0) {
        return from >= 0 && start == end;
      }
      int rounds = (end - start) / length;
      boolean equal = rounds * length == end - start && rounds >= min && rounds <= max;
      for (int at = start; equal && at < end; at += length) {
        subject.spend(length);
        equal = subject.text.regionMatches(ignoreCase, at, subject.text, from, length);
      }
      return equal;
    }
  }

  record Choice(List<Piece> branches) implements Part {
    @Override
    public boolean divide(Subject subject, int start, int end, int[] match) {
      for (Piece branch : branches) {
        if (branch.automaton.end(subject, start, end, false) == end) {
          if (branch.divide(subject, start, end, match)) {
            return true;
          }
          branch.part.clear(match);
        }
      }
      return false;
    }

    @Override
    public void clear(int[] match) {
      branches.forEach(branch -> branch.part.clear(match));
    }
  }

  /// @param rests for each piece, the backward automaton of the pieces after it
  record Sequence(List<Piece> pieces, List<Automaton> rests) implements Part {
    @Override
    public boolean divide(Subject subject, int start, int end, int[] match) {
      int count = pieces.size();
      subject.guard.chargeScratch((long) count * (end - start) / 4);
      BitSet[] starts = new BitSet[count];
      int[] ends = new int[count + 1];
      ends[0] = start;
      ends[1] = -1;
      for (int i = 0; i >= 0; ) {
        if (starts[i] == null) {
          starts[i] = rests.get(i).lengths(subject, end, start);
        }
        Piece piece = pieces.get(i);
        ends[i + 1] = piece.nextEnd(subject, ends[i], end, starts[i], ends[i + 1]);
        if (ends[i + 1] < 0) {
          piece.part.clear(match);
          i--;
        } else if (piece.divide(subject, ends[i], ends[i + 1], match)) {
          if (++i == count) {
            return true;
          }
          ends[i + 1] = -1;
        }
      }
      return false;
    }

    @Override
    public void clear(int[] match) {
      pieces.forEach(piece -> piece.part.clear(match));
    }
  }

  /// A repeated part. A round is empty only if the range is, or if the minimum needs it.
  ///
  /// @param rest the backward automaton of any number of rounds
  /// @param refers whether every round must be checked, and not only the last be divided
  record Loop(Piece body, Automaton rest, int min, int max, boolean refers) implements Part {
    @Override
    public boolean divide(Subject subject, int start, int end, int[] match) {
      if (start == end && min == 0 && body.lazy) {
        return true;
      }
      BitSet starts = rest.lengths(subject, end, start);
      int[] ends = {start, -1};
      for (int round = 1; round > 0; ) {
        int from = ends[round - 1];
        int to = body.nextEnd(subject, from, end, starts, ends[round]);
        ends[round] = to;
        boolean last = to == end && round >= min;
        if (to < 0) {
          round--;
        } else if ((last || (to < end && round < max && (to > from || min - round >= end - to)))
            && (!(last || refers) || body.divide(subject, from, to, match))) {
          if (last) {
            return true;
          }
          if (++round == ends.length) {
            subject.guard.chargeScratch(12L * round);
            ends = Arrays.copyOf(ends, 2 * round);
          }
          ends[round] = -1;
        }
      }
      clear(match);
      return start == end && min == 0;
    }

    @Override
    public void clear(int[] match) {
      body.part.clear(match);
    }
  }
}
