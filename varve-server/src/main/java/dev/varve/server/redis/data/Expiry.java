package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;

/// The four ways in which a command states an expiry time.
enum Expiry {
  EX(1000, true),
  PX(1, true),
  EXAT(1000, false),
  PXAT(1, false);

  private final long unitMillis;
  private final boolean relative;

  Expiry(long unitMillis, boolean relative) {
    this.unitMillis = unitMillis;
    this.relative = relative;
  }

  /// Parses an argument of at least `min` into milliseconds since the epoch.
  long parse(Args args, int at, long min, long now) {
    long value = args.integer(at);
    if (value < Math.max(min, Long.MIN_VALUE / unitMillis)
        || value > (Long.MAX_VALUE - origin(now)) / unitMillis) {
      throw error("invalid expire time in '" + args.word(0) + "' command");
    }
    return value * unitMillis + origin(now);
  }

  /// Converts milliseconds since the epoch to this form, rounding to the nearest unit.
  long express(long time, long now) {
    return Long.divideUnsigned(time - origin(now) + unitMillis / 2, unitMillis);
  }

  private long origin(long now) {
    return relative ? now : 0;
  }
}
