package dev.varve.sql.routine;

import dev.varve.sql.syntax.Name;
import dev.varve.sql.syntax.Pl;
import dev.varve.sql.syntax.Statement;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.RowValue;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.List;

/// Drives the loops of PL/pgSQL.
record Loops(Frame frame, PlStatements statements) {
  /// A running loop.
  interface Rounds extends AutoCloseable {
    /// Assigns the loop's variables and returns true, unless it has ended.
    boolean next();

    @Override
    default void close() {}
  }

  Rounds start(Pl.Control control) {
    return switch (control) {
      case Pl.While loop -> () -> loop.condition() == null || frame.holds(loop.condition());
      case Pl.Range range -> range(range);
      case Pl.Rows rows -> rows(rows);
      case Pl.OverCursor cursor -> cursor(cursor);
      case Pl.Elements elements -> elements(elements);
    };
  }

  private long bound(Pl.Sql sql, String what) {
    if (frame.evaluate(sql, SqlType.INTEGER) instanceof Long value) {
      return value;
    }
    throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, what + " of FOR loop cannot be null");
  }

  private Rounds range(Pl.Range range) {
    long[] next = {bound(range.first(), "lower bound")};
    long last = bound(range.last(), "upper bound");
    long step = range.step() == null ? 1 : bound(range.step(), "BY value");
    if (step <= 0) {
      throw new SqlException(
          SqlState.INVALID_PARAMETER_VALUE, "BY value of FOR loop must be greater than zero");
    }
    return () -> {
      long value = next[0];
      if (range.reverse() ? value < last : value > last) {
        return false;
      }
      frame.values[range.slot()] = value;
      next[0] += range.reverse() ? -step : step;
      return true;
    };
  }

  private Rounds rows(Pl.Rows loop) {
    Rows rows = statements.start(loop.source());
    return new Rounds() {
      private boolean any;

      @Override
      public boolean next() {
        Object[] row = rows.next();
        if (row != null || !any) {
          frame.assign(loop.targets(), rows.requireType(), row);
        }
        any = true;
        return row != null;
      }

      @Override
      public void close() {
        rows.close();
      }
    };
  }

  private Rounds cursor(Pl.OverCursor loop) {
    int slot = loop.open().cursor();
    Object before = frame.values[slot];
    statements.open(loop.open());
    String name = frame.cursorName(slot);
    Host host = frame.on.runner.host();
    Statement.Fetch next =
        new Statement.Fetch(new Name(name, -1), Statement.Direction.FORWARD, 1, false);
    return new Rounds() {
      @Override
      public boolean next() {
        Host.Output output = host.fetch(next);
        output
            .rows()
            .forEach(
                row -> frame.assign(List.of(loop.target()), Rows.typeOf(output.columns()), row));
        return !output.rows().isEmpty();
      }

      @Override
      public void close() {
        if (host.hasCursor(name)) {
          host.close(name);
        }
        frame.values[slot] = before;
      }
    };
  }

  private Rounds elements(Pl.Elements loop) {
    Object value = frame.evaluate(loop.array());
    if (!(value instanceof ArrayValue array)) {
      throw value == null
          ? new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, "FOREACH expression must not be null")
          : new SqlException(
              SqlState.DATATYPE_MISMATCH,
              "FOREACH expression must yield an array, not type " + frame.lastType);
    }
    int skipped = array.dimensions() - loop.slice();
    if (skipped < 0) {
      throw new SqlException(
          SqlState.ARRAY_SUBSCRIPT_ERROR,
          "slice dimension ("
              + loop.slice()
              + ") is out of the valid range 0.."
              + array.dimensions());
    }
    Pl.Target first = loop.targets().getFirst();
    if (first.field() == null && frame.typeOf(first.slot()).isArray() != (loop.slice() > 0)) {
      throw new SqlException(
          SqlState.DATATYPE_MISMATCH,
          "the variable of FOREACH must be an array if and only if it has SLICE");
    }
    int[] lengths = Arrays.copyOfRange(array.lengths(), skipped, array.dimensions());
    int[] lowerBounds = Arrays.copyOfRange(array.lowerBounds(), skipped, array.dimensions());
    int width = loop.slice() == 0 ? 1 : ArrayValue.count(lengths);
    int[] next = {0};
    return () -> {
      int at = next[0];
      if (at >= array.size()) {
        return false;
      }
      next[0] += width;
      if (loop.slice() > 0) {
        frame.assign(
            first,
            new ArrayValue(
                array.type(),
                lengths,
                lowerBounds,
                array.elements().subList(at, at + width).toArray()),
            array.type());
      } else if (loop.targets().size() > 1 && array.get(at) instanceof RowValue row) {
        frame.assign(loop.targets(), row.definition(), row.fields());
      } else {
        frame.assign(first, array.get(at), array.type().element());
      }
      return true;
    };
  }
}
