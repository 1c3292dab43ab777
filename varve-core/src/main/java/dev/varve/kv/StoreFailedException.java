package dev.varve.kv;

import java.nio.file.Path;

/// The store rejects writes after a failed write or sync, or a broken invariant. Reads continue,
/// and [#getCause] is the first failure. The outcome of the write that threw is unknown until the
/// store is reopened.
public final class StoreFailedException extends VarveException {
  private static final long serialVersionUID = 1L;

  public StoreFailedException(Path directory, Throwable firstCause) {
    super(
        "the store in "
            + directory
            + " failed and accepts no more writes: "
            + firstCause
            + ". Check the disk, then close the store and open it again",
        firstCause);
  }
}
