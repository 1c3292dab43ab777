package dev.varve.sql.type.regex;

import dev.varve.sql.type.regex.Anchor.Side;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Runs a part of a [Program] over a text, forward or backward, in time linear in the text.
///
/// A state is the set of instructions that the last character led to. States and their transitions
/// are built on demand, and cached until the program's allowance is used up. A transition that
/// depends on a lookaround is never cached.
///
/// @threads safe: states are immutable apart from their transitions, and a lost one is built again
final class Automaton {
  private static final int WIDE_SLOTS = 32;

  /// @param behind the character that was consumed last
  /// @param accepted whether a match ended before that character
  private record Key(int[] instructions, Side behind, boolean accepted) {
    @Override
    public boolean equals(@Nullable Object other) {
      return other instanceof Key key
          && behind == key.behind
          && accepted == key.accepted
          && Arrays.equals(instructions, key.instructions);
    }

    @Override
    public int hashCode() {
      return Arrays.hashCode(instructions) * 31 + behind.hashCode() + (accepted ? 1 : 0);
    }
  }

  private record Edge(int point, State to) {}

  private static final class State {
    final Key key;
    final boolean accepted;
    final boolean empty;

    /// Transitions by class of ASCII character, then for the edge of the text. Null if the state is
    /// not cached.
    final @Nullable State @Nullable [] next;

    @Nullable Edge @Nullable [] wide;

    State(Key key, @Nullable State @Nullable [] next) {
      this.key = key;
      this.next = next;
      accepted = key.accepted;
      empty = key.instructions.length == 0;
    }
  }

  private final Program program;
  private final int entry;
  private final int stop;
  private final boolean backward;
  private final boolean searching;
  private final Map<Key, State> states = new ConcurrentHashMap<>(4);
  private final @Nullable State[] starts = new State[Side.values().length];

  /// @param searching whether a match may begin at any position
  Automaton(Program program, int entry, int stop, boolean backward, boolean searching) {
    this.program = program;
    this.entry = entry;
    this.stop = stop;
    this.backward = backward;
    this.searching = searching;
  }

  Automaton searching() {
    return new Automaton(program, entry, stop, backward, true);
  }

  /// Returns a position before which no match starts, or -1 if there is no match.
  int search(Subject subject, int from) {
    State state = start(subject, from);
    int idle = from;
    for (int at = from; ; ) {
      idle = state.empty ? at : idle;
      int c = subject.beside(at, false);
      state = next(state, c, subject, at);
      if (state.accepted || c < 0) {
        return state.accepted ? idle : -1;
      }
      at += Character.charCount(c);
    }
  }

  /// Returns the far end of the longest or shortest match from `from` up to `limit`, or -1.
  int end(Subject subject, int from, int limit, boolean shortest) {
    return run(subject, from, limit, shortest, null);
  }

  /// Returns the lengths of all matches from `from` up to `limit`.
  BitSet lengths(Subject subject, int from, int limit) {
    BitSet lengths = new BitSet();
    run(subject, from, limit, false, lengths);
    return lengths;
  }

  private int run(Subject subject, int from, int limit, boolean first, @Nullable BitSet lengths) {
    State state = start(subject, from);
    int end = -1;
    for (int at = from; !state.empty && (backward ? at >= limit : at <= limit); ) {
      int c = subject.beside(at, backward);
      state = next(state, c, subject, at);
      if (state.accepted) {
        end = at;
        if (first) {
          break;
        }
        if (lengths != null) {
          lengths.set(Math.abs(at - from));
        }
      }
      at += backward ? -Character.charCount(c) : Character.charCount(c);
    }
    return end;
  }

  private State start(Subject subject, int at) {
    Side behind = Side.of(subject.beside(at, !backward));
    State state = starts[behind.index];
    if (state == null) {
      state = intern(new Key(searching ? new int[0] : new int[] {entry}, behind, false));
      starts[behind.index] = state;
    }
    return state;
  }

  private State next(State state, int c, Subject subject, int at) {
    subject.spend(1);
    @Nullable State[] next = state.next;
    if (next != null && c < 128) {
      State known = next[c < 0 ? next.length - 1 : program.classes[c]];
      if (known != null) {
        return known;
      }
    } else if (c >= 128) {
      @Nullable Edge[] wide = state.wide;
      Edge edge = wide == null ? null : wide[c % WIDE_SLOTS];
      if (edge != null && edge.point == c) {
        return edge.to;
      }
    }
    return build(state, c, subject, at);
  }

  private State build(State state, int c, Subject subject, int at) {
    Side ahead = Side.of(c);
    Side before = backward ? ahead : state.key.behind;
    Side after = backward ? state.key.behind : ahead;
    int count = state.key.instructions.length;
    int[] pending = Arrays.copyOf(state.key.instructions, count + 8);
    if (searching) {
      pending[count++] = entry;
    }
    BitSet seen = new BitSet();
    BitSet reached = new BitSet();
    boolean peeked = false;
    while (count > 0) {
      int index = pending[--count];
      if (seen.get(index)) {
        continue;
      }
      seen.set(index);
      subject.spend(4);
      if (index == stop) {
        continue;
      }
      if (count + 2 > pending.length) {
        pending = Arrays.copyOf(pending, 2 * pending.length);
      }
      switch (program.get(index)) {
        case Program.Consume(CharSet set, int next) -> {
          if (c >= 0 && set.contains(c)) {
            reached.set(next);
          }
        }
        case Program.Split(int first, int second) -> {
          pending[count++] = first;
          pending[count++] = second;
        }
        case Program.Require(Anchor anchor, int next) -> {
          if (anchor.holds(before, after)) {
            pending[count++] = next;
          }
        }
        case Program.Peek(Automaton body, boolean negated, int next) -> {
          peeked = true;
          int limit = body.backward ? 0 : subject.text.length();
          if ((body.end(subject, at, limit, true) >= 0) != negated) {
            pending[count++] = next;
          }
        }
      }
    }
    State to = intern(new Key(reached.stream().toArray(), ahead, seen.get(stop)));
    if (!peeked && to.next != null) {
      remember(state, c, to);
    }
    return to;
  }

  private void remember(State from, int c, State to) {
    @Nullable State[] next = from.next;
    if (next == null) {
      return;
    }
    if (c < 128) {
      next[c < 0 ? next.length - 1 : program.classes[c]] = to;
      return;
    }
    @Nullable Edge[] wide = from.wide;
    if (wide == null && reserve(28 * WIDE_SLOTS)) {
      wide = new Edge[WIDE_SLOTS];
      from.wide = wide;
    }
    if (wide != null) {
      wide[c % WIDE_SLOTS] = new Edge(c, to);
    }
  }

  private State intern(Key key) {
    State state = states.get(key);
    if (state != null) {
      return state;
    }
    int slots = program.classCount() + 1;
    return reserve(128 + 4 * (slots + key.instructions.length))
        ? states.computeIfAbsent(key, _ -> new State(key, new State[slots]))
        : new State(key, null);
  }

  private boolean reserve(int bytes) {
    return program.cacheBytes.get() >= bytes && program.cacheBytes.addAndGet(-bytes) >= 0;
  }
}
