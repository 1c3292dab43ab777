package dev.varve.adapters;

import dev.varve.sql.jdbc.ProductDefault;
import java.util.stream.Stream;

/// The adapter for jOOQ and Spring Batch. They take no plug-ins and know only a fixed list of
/// products, so in an application that has either, connections are those of pgJDBC.
public final class ClosedDialects implements ProductDefault {
  /// Creates the service.
  public ClosedDialects() {}

  @Override
  public boolean isPostgreSql() {
    return Stream.of(
            "org/jooq/DSLContext.class",
            "org/springframework/batch/core/JobExecution.class",
            "org/springframework/batch/core/job/JobExecution.class")
        .anyMatch(name -> ClosedDialects.class.getResource("/" + name) != null);
  }
}
