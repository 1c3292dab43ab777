package dev.varve.sql.jdbc;

import java.sql.SQLException;
import java.sql.Wrapper;
import java.util.List;

/// Implements [Wrapper] for an object and the objects behind it.
abstract class Unwrappable implements Wrapper {
  List<Object> wrapped() {
    return List.of(this);
  }

  @Override
  public <T> T unwrap(Class<T> type) throws SQLException {
    return type.cast(
        wrapped().stream()
            .filter(type::isInstance)
            .findFirst()
            .orElseThrow(() -> Errors.invalid("not a wrapper for " + type.getName())));
  }

  @Override
  public boolean isWrapperFor(Class<?> type) {
    return wrapped().stream().anyMatch(type::isInstance);
  }
}
