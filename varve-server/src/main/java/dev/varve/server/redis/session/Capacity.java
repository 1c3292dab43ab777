package dev.varve.server.redis.session;

import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.config.Setting;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.Evictor;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.Shard;

/// Keeps one shard's data within `maxmemory`.
final class Capacity {
  static final String FULL = "OOM command not allowed when used memory > 'maxmemory'.";

  private static final System.Logger LOG = System.getLogger(Capacity.class.getName());

  /// How much more than the last commands added is freed at a time, after the limit was lowered.
  private static final int EXTRA_STEPS = 128;

  /// Under a lower limit not even the first key fits.
  private static final int KEY_BYTES_MIN = 11;

  private final RedisService service;
  private final Shard shard;
  private final Databases databases;
  private final Evictor evictor;

  /// The stored bytes after the last call.
  private long level = Long.MAX_VALUE;

  private boolean full;
  private boolean failing;

  Capacity(RedisService service, Shard shard, Databases databases) {
    this.service = service;
    this.shard = shard;
    this.databases = databases;
    evictor = databases.evictor();
    evictor.use(service.accesses);
  }

  /// Rejects a command that may add data, if the data was over the limit and could not shrink.
  void check(Command<?> command) {
    if (command.has(Flag.DENYOOM) && isFull()) {
      throw new CommandException(FULL);
    }
  }

  boolean isFull() {
    return full && service.config().number(Setting.MAXMEMORY) > 0;
  }

  /// Measures and evicts, and returns whether work remains. Only the shard's leader may call it,
  /// between commands.
  boolean makeRoom() {
    long limit = service.config().number(Setting.MAXMEMORY);
    full = limit > 0 && limit < KEY_BYTES_MIN;
    try {
      databases.begin(System.currentTimeMillis());
      if (limit == 0) {
        evictor.stopMeasuring();
        level = Long.MAX_VALUE;
        return false;
      }
      boolean measuring = shard.view().removing(true, evictor::measure);
      boolean freed =
          evictor.storedBytes() > limit
              && !service.dispatcher.checkPause()
              && !service.following.isActive()
              && evict(limit);
      level = evictor.storedBytes();
      failing = false;
      return measuring || (freed && level > limit);
    } catch (RuntimeException e) {
      shard.view().rollback(0);
      LOG.log(
          failing ? System.Logger.Level.DEBUG : System.Logger.Level.ERROR, "Cannot evict keys", e);
      failing = true;
      return false;
    } finally {
      shard.view().releaseSavepoints();
    }
  }

  /// Frees at least as much as was added since the last call, so that writes cannot outrun it.
  /// Returns false if nothing more can be freed now.
  private boolean evict(long limit) {
    boolean progress = true;
    long began = System.nanoTime();
    long discards = shard.view().discards();
    for (int steps = 0;
        evictor.storedBytes() > limit
            && (evictor.storedBytes() > level || steps < EXTRA_STEPS)
            && discards == shard.view().discards();
        steps++) {
      if (!shard.view().removing(true, evictor::freeSome)) {
        full = !evictor.isObstructed();
        progress = false;
        break;
      }
      shard.endCommand();
    }
    service.latency.offer("eviction-cycle", System.nanoTime() - began);
    return progress;
  }
}
