package dev.varve.server.redis.transaction;

import java.util.concurrent.TimeUnit;

/// How soon a waiting transaction starts. Each priority is a handicap in time, so an old
/// transaction eventually precedes every new one.
public enum Priority {
  LOW(1000),
  NORMAL(200),
  HIGH(50),
  URGENT(0);

  final long handicapNanos;

  Priority(long millis) {
    handicapNanos = TimeUnit.MILLISECONDS.toNanos(millis);
  }
}
