package dev.varve.server.redis.session;

import dev.varve.server.command.Command;
import dev.varve.server.command.Flag;
import dev.varve.server.datatype.AccessListener;
import dev.varve.server.datatype.Accesses;
import dev.varve.server.datatype.Databases;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.EventClass;
import java.util.List;

/// Counts the hits and misses of reads, and records the use of keys for eviction.
public final class Lookups {
  private final Accesses accesses;
  private final AccessListener reading =
      (key, entry, now) -> {
        count(entry);
        touch(key, entry, now);
      };
  private final AccessListener inspecting = (_, entry, _) -> count(entry);
  private final AccessListener writing;
  public long hits;
  public long misses;

  public Lookups(Accesses accesses) {
    this.accesses = accesses;
    writing = (key, entry, now) -> accesses.touch(key, entry.exists(), now);
  }

  /// Observes a command that has just begun.
  ///
  /// @param touches false after `CLIENT NO-TOUCH`
  public void observe(Databases databases, Command<?> command, boolean touches) {
    boolean records = recordsUse(command, touches);
    if (command.has(Flag.READONLY)) {
      databases.reportAccess(records ? reading : inspecting);
    } else if (records && command.has(Flag.WRITE)) {
      databases.reportAccess(writing);
    }
  }

  /// Returns whether a command counts as a use of its keys. Any thread may ask.
  public boolean recordsUse(Command<?> command, boolean touches) {
    return accesses.isOn()
        && !command.rules().inspects()
        && (touches || command.name().equals("touch"));
  }

  /// Adds the lookups of another thread.
  public void add(long moreHits, long moreMisses, List<byte[]> usedKeys) {
    hits += moreHits;
    misses += moreMisses;
    if (accesses.isOn()) {
      long now = System.currentTimeMillis();
      usedKeys.forEach(key -> accesses.touch(key, true, now));
    }
  }

  private void count(Entry entry) {
    if (entry.exists()) {
      hits++;
    } else {
      misses++;
      entry.announce(EventClass.KEY_MISS, "keymiss");
    }
  }

  private void touch(byte[] key, Entry entry, long now) {
    if (entry.exists()) {
      accesses.touch(key, true, now);
    }
  }
}
