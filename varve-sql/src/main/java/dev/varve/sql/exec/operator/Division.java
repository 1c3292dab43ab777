package dev.varve.sql.exec.operator;

import dev.varve.sql.exec.batch.Source;
import dev.varve.sql.type.SqlType;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows of an operator as numbered pieces, and how a thread gets its own copy of the operators
/// that compute them. A copy is opened once for each piece that its [Lane] takes.
///
/// @param copier runs on the statement's thread
record Division(int pieces, Function<Lane, Operator> copier) {
  /// Puts another operator on top of each copy of `input`, unless that is null.
  static @Nullable Division above(
      @Nullable Division input, BiFunction<Lane, Operator, Operator> stage) {
    return input == null
        ? null
        : new Division(input.pieces, lane -> stage.apply(lane, input.copier.apply(lane)));
  }

  /// Divides rows that are in memory, or returns null if there are too few pieces.
  static @Nullable Division of(List<SqlType> types, List<Supplier<Source>> pieces) {
    return pieces.size() < 2
        ? null
        : new Division(
            pieces.size(),
            lane -> new Sources.Replay(lane.environment, types, _ -> pieces.get(lane.piece).get()));
  }
}
