package dev.varve.cluster;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks the history of one register whose written values are unique.
///
/// It sweeps through time and keeps every state that some order of the operations so far can reach.
/// When an operation returns, only the states that include it survive.
public final class Linearizability {
  public static final String INITIAL = "nil";
  public static final long UNKNOWN = Long.MAX_VALUE;

  /// A read, a write, or both atomically. Operations that certainly failed are left out.
  ///
  /// @param end [#UNKNOWN] for a write that may take effect at any later time, or never
  public record Operation(long start, long end, @Nullable String read, @Nullable String written) {}

  /// A value, and the running operations that have already taken effect.
  private record State(String value, Set<Operation> done) {}

  private Linearizability() {}

  /// Returns the first operation that no order explains.
  public static Optional<Operation> violation(Collection<Operation> history) {
    List<Operation> operations = resolveUnknown(history);
    Deque<Operation> future =
        new ArrayDeque<>(
            operations.stream().sorted(Comparator.comparingLong(Operation::start)).toList());
    Set<Operation> running = new HashSet<>();
    Set<State> states = Set.of(new State(INITIAL, Set.of()));
    for (Operation returning :
        operations.stream().sorted(Comparator.comparingLong(Operation::end)).toList()) {
      while (!future.isEmpty() && future.element().start <= returning.end) {
        running.add(future.remove());
      }
      states = including(returning, states, running);
      if (states.isEmpty()) {
        return Optional.of(returning);
      }
      running.remove(returning);
    }
    return Optional.empty();
  }

  /// An unknown write took effect before its first reader returned. Without a reader, it never has
  /// to.
  private static List<Operation> resolveUnknown(Collection<Operation> history) {
    Map<String, Long> firstRead =
        history.stream()
            .filter(each -> each.read != null)
            .collect(Collectors.toMap(Operation::read, Operation::end, Math::min));
    return history.stream()
        .filter(each -> each.end != UNKNOWN || firstRead.containsKey(each.written))
        .map(
            each ->
                each.end != UNKNOWN
                    ? each
                    : new Operation(
                        each.start,
                        Math.max(each.start, firstRead.get(each.written)),
                        null,
                        each.written))
        .distinct()
        .toList();
  }

  private static Set<State> including(
      Operation returning, Set<State> states, Set<Operation> running) {
    Set<State> survivors = new HashSet<>();
    Set<State> seen = new HashSet<>();
    Deque<State> open = new ArrayDeque<>(states);
    while (!open.isEmpty()) {
      State state = open.pop();
      if (state.done.contains(returning)) {
        survivors.add(
            new State(
                state.value,
                state.done.stream()
                    .filter(each -> !each.equals(returning))
                    .collect(Collectors.toSet())));
      } else if (seen.add(state)) {
        running.stream()
            .filter(
                next ->
                    !state.done.contains(next)
                        && (next.read == null || next.read.equals(state.value)))
            .forEach(next -> open.push(after(state, next)));
      }
    }
    return survivors;
  }

  private static State after(State state, Operation next) {
    Set<Operation> done = new HashSet<>(state.done);
    done.add(next);
    return new State(next.written == null ? state.value : next.written, done);
  }
}
