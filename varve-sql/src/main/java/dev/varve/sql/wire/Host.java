package dev.varve.sql.wire;

import dev.varve.kv.Store;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// What a [Backend] needs from the program that carries its connection.
public interface Host {
  /// The stack of a thread that runs SQL, enough for the deepest recursion of routines. Only the
  /// pages in use take memory.
  long STACK_BYTES = 8 << 20;

  /// Returns threads that may block.
  Executor workers();

  /// Returns the store in whose temporary files long parameters wait, or null if messages must stay
  /// in memory.
  @Nullable Store spool();

  /// Returns the size of the longest row of `COPY FROM`.
  long rowBytesMax();

  /// Counts memory toward the connection's limit, or releases it if the number is negative. Throws
  /// SQLSTATE 53200 if it does not fit.
  void charge(long bytes);

  /// Returns the implementation of `COPY (FORMAT arrow)`, if there is one.
  default @Nullable ArrowFormat arrow() {
    return null;
  }

  /// Returns whether a repeated simple query reuses the description of its columns.
  default boolean reusesDescriptions() {
    return true;
  }

  /// Records a statement that began at this `System.nanoTime`.
  default void record(String sql, long began, boolean failed) {}

  /// Counts an error that the client gets.
  default void countError() {}
}
