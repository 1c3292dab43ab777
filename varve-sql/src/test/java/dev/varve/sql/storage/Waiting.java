package dev.varve.sql.storage;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;

import dev.varve.sql.session.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/// Runs statements that may wait for locks.
public final class Waiting {
  private Waiting() {}

  /// Starts a statement, and returns its outcome's future once it has ended or waits for a lock.
  public static CompletableFuture<String> start(Session observer, Session session, String sql) {
    String blockers =
        "SELECT cardinality(pg_blocking_pids(" + run(session, "SELECT pg_backend_pid()") + "))";
    CompletableFuture<String> result =
        CompletableFuture.supplyAsync(
            () -> outcome(session, sql), task -> Thread.ofPlatform().daemon().start(task));
    while (!result.isDone() && run(observer, blockers).equals("0")) {
      LockSupport.parkNanos(1_000_000);
    }
    return result.orTimeout(60, TimeUnit.SECONDS);
  }
}
