package dev.varve.sql.session;

import dev.varve.sql.plan.ResultColumn;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A result that holds no resources.
public record FixedResult(List<ResultColumn> columns, Iterator<Object[]> rows, long updateCount)
    implements SqlResult {
  static FixedResult count(long count) {
    return new FixedResult(List.of(), Collections.emptyIterator(), count);
  }

  @Override
  public @Nullable Object @Nullable [] next() {
    return rows.hasNext() ? rows.next() : null;
  }

  @Override
  public void close() {}
}
