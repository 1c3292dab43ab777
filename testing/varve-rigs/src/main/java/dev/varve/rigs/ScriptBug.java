package dev.varve.rigs;

import dev.varve.base.Bytes;
import dev.varve.engine.Engine;
import dev.varve.engine.EngineContext;
import dev.varve.engine.EngineCursor;
import dev.varve.engine.EngineImage;
import dev.varve.format.FilesNumber;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationReader;
import java.util.Arrays;
import java.util.Map;

/// Bugs of what scripts do and lists of operations do not, around the engines that it is kept in.
enum ScriptBug implements PlantedBug {
  /// Of transactions that are prepared recovery finds only those that are in files.
  PREPARED_LOST_OVER_REOPEN {
    @Override
    public Engine around(Engine real, EngineContext context) {
      return context.name().equals(PREPARED) ? unrecovered(real, context) : real;
    }
  },
  /// An engine that takes the place of another lacks the first entry that is copied.
  SWITCH_LOSES_ENTRIES {
    @Override
    public Engine around(Engine real, EngineContext context) {
      boolean isNext = context.keyspace() >= FilesNumber.KEYSPACES_MAX;
      boolean[] begun = new boolean[1];
      return isNext && context.services().isStarted()
          ? EngineBug.with(
              real,
              Map.of(
                  "apply",
                  arguments -> {
                    if (begun[0]) {
                      real.apply((Long) arguments[0], (MutationReader) arguments[1]);
                    }
                    begun[0] = true;
                    return null;
                  }))
          : real;
    }
  },
  /// Of transactions that are prepared recovery finds what they write, and not what they have
  /// locked besides.
  LOCKS_LOST_OVER_REOPEN {
    @Override
    public Engine around(Engine real, EngineContext context) {
      return context.name().equals(PREPARED)
          ? EngineBug.with(
              real,
              Map.of(
                  "cursor",
                  // Only recovery walks over them.
                  arguments ->
                      withoutLocks(real.cursor((KeyRange) arguments[0], (Long) arguments[1]))))
          : real;
    }
  },
  /// A named snapshot has nothing once the store was closed or killed, but for what was flushed.
  NAMED_SNAPSHOT_LOST_OVER_REOPEN {
    @Override
    public Engine around(Engine real, EngineContext context) {
      return context.name().startsWith(SNAPSHOT_IMAGE) ? unrecovered(real, context) : real;
    }
  },
  /// A copy of the store lacks what was committed since the last flush.
  COPY_LACKS_THE_LOG {
    @Override
    public Engine around(Engine real, EngineContext context) {
      return EngineBug.with(
          real,
          Map.of(
              "image",
              arguments -> {
                EngineImage image = real.image((byte[]) arguments[0]);
                return EngineBug.with(
                    EngineImage.class,
                    () -> image,
                    Map.of("through", none -> context.visibility().visibleThrough()));
              }));
    }
  };

  /** The keyspace that prepared transactions are entries of. */
  private static final String PREPARED = "varve:prepared";

  /** Begins the names of those that named snapshots are kept in. */
  private static final String SNAPSHOT_IMAGE = "varve:image:";

  /** Where a prepared transaction's entry says how long that is which it writes. */
  private static final int WRITES_LENGTH = 9;

  /** What it writes begins here; behind that follows what it has locked. */
  private static final int WRITES = 13;

  /** Takes no notice of what recovery replays. */
  private static Engine unrecovered(Engine real, EngineContext context) {
    return EngineBug.with(
        real,
        Map.of(
            "apply",
            arguments -> {
              if (context.services().isStarted()) {
                real.apply((Long) arguments[0], (MutationReader) arguments[1]);
              }
              return null;
            }));
  }

  private static EngineCursor withoutLocks(EngineCursor real) {
    return EngineBug.with(
        EngineCursor.class,
        () -> real,
        Map.of(
            "value",
            none -> {
              byte[] value = real.value();
              // Those of outcomes begin otherwise.
              return real.key()[0] == 1
                  ? Arrays.copyOf(value, WRITES + Bytes.getInt(value, WRITES_LENGTH))
                  : value;
            }));
  }
}
