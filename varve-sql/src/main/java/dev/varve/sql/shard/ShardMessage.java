package dev.varve.sql.shard;

/// The codes in the messages between the coordinator and a shard.
public final class ShardMessage {
  // Requests to a data shard. Each continues with the coordinator's generation and a transaction.
  public static final int RUN = 1;
  public static final int POLL = 2;
  // `RUN` that takes over a deputy's branch, whose id it has in place of the modes.
  public static final int ADOPT = 3;

  /// An agenda for a data shard, or a request to the coordinator for one.
  public static final int AGENDA = 4;

  /// The generation in a deputy's requests.
  public static final long DEPUTY = 0;

  // Requests to the coordinator.
  public static final int ALIVE = 5;
  public static final int HOLD = 6;
  public static final int RELEASE = 7;
  public static final int PERMIT = 8;

  // The steps of `RUN`. A step with a result is the last one.
  public static final int OPEN = 1;
  public static final int OPEN_AT = 2;
  public static final int CALL = 3;
  public static final int SETTLE = 4;
  public static final int CLOSE = 5;
  public static final int UNDO = 6;
  public static final int CHECK = 7;
  public static final int VALIDATE = 8;
  public static final int PREPARE = 9;
  public static final int COMMIT = 10;
  public static final int END = 11;
  public static final int ADVANCE = 12;
  public static final int ADVANCE_TO = 13;
  public static final int AWAIT_CLAIMS = 14;
  public static final int SEAL = 15;
  // Only from a deputy.
  public static final int OPEN_PERMITTED = 16;
  public static final int COMMIT_PERMITTED = 17;

  // The first byte of a reply to `RUN` or `POLL`.
  public static final int DONE = 1;
  public static final int FAILED = 2;
  public static final int RESTART = 3;
  public static final int WORKING = 4;
  public static final int LOST = 5;

  // The state of a branch, which follows `DONE`, `FAILED` and `RESTART`.
  public static final int LIVE = 1;
  public static final int CHANGED = 2;
  public static final int DEPENDS = 4;
  public static final int DEFERRED = 8;
  public static final int LARGE = 16;
  public static final int STALE = 32;
  public static final int LOCKS = 64;
  public static final int UNSETTLED = 128;

  public static final int KEYED = 256;
  public static final int UNSEALED = 512;
  public static final int ROW_LOCKS = 1024;

  public static final byte[] EMPTY = {};

  private ShardMessage() {}
}
