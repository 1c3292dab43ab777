package dev.varve.server.datatype;

import dev.varve.server.config.EvictionPolicy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/// Measures one shard's data and removes keys by the eviction policy. Each method that writes does
/// a bounded amount of work, after [Databases#begin].
///
/// Keys are stored in the order of their hashes, so consecutive ones are a random sample. A
/// position in each database moves through them, and the coldest eighth of a sample is evicted.
public final class Evictor {
  private static final int SAMPLE = 64;
  private static final int CHOSEN = SAMPLE / 8;

  /// The most keys to pass over in search of a sample that may be evicted.
  private static final int SEARCH_MAX = 8 * SAMPLE;

  private static final int CLEANUP_STEP = 256;

  private record Candidate(DatabaseKey key, long rank) {}

  private final Databases databases;
  private final Usage usage;
  private final byte[][] positions = new byte[Databases.COUNT][];
  private final Deque<Candidate> chosen = new ArrayDeque<>();
  private Accesses accesses = new Accesses(0);
  private EvictionPolicy chosenBy = EvictionPolicy.NOEVICTION;
  private long evictedKeys;

  /// The keys of the last sample that a transaction or migration held.
  private int reservedKeys;

  Evictor(Databases databases) {
    this.databases = databases;
    usage = databases.storage.usage;
    Arrays.fill(positions, Bytes.EMPTY);
  }

  /// Sets the policy and access times, which a node's shards share.
  public void use(Accesses shared) {
    accesses = shared;
  }

  public Accesses accesses() {
    return accesses;
  }

  /// Returns the bytes of keys and values that have been counted, including deleted ones that await
  /// cleanup.
  public long storedBytes() {
    return usage.bytes();
  }

  /// Continues counting the stored bytes, and returns whether another call is needed.
  public boolean measure() {
    if (usage.isComplete()) {
      return false;
    }
    usage.advance();
    return !usage.isComplete();
  }

  public void stopMeasuring() {
    if (usage.isActive()) {
      usage.stop();
    }
  }

  public long evictedKeys() {
    return evictedKeys;
  }

  void resetStatistics() {
    evictedKeys = 0;
  }

  /// Cleans up some deleted data or, if there is none, evicts a key. Returns false if neither is
  /// possible.
  public boolean freeSome() {
    if (databases.storage.backlog() > 0) {
      databases.storage.clean(CLEANUP_STEP);
      return true;
    }
    EvictionPolicy policy = accesses.policy();
    reservedKeys = 0;
    if (policy != chosenBy) {
      chosen.clear();
      chosenBy = policy;
    }
    if (policy == EvictionPolicy.NOEVICTION) {
      return false;
    }
    if (evictChosen(policy)) {
      return true;
    }
    choose(policy);
    return evictChosen(policy);
  }

  /// Returns whether [#freeSome] failed only because keys are held for now.
  public boolean isObstructed() {
    return reservedKeys > 0;
  }

  private boolean evictChosen(EvictionPolicy policy) {
    while (!chosen.isEmpty()) {
      Candidate candidate = chosen.removeFirst();
      byte[] name = candidate.key.key();
      Entry entry = databases.entry(candidate.key);
      if (entry.record().length == 0 || databases.reserved.test(name)) {
        continue;
      }
      if (!entry.exists()) {
        entry.delete(); // It has expired.
        return true;
      }
      if ((entry.expiresAt() != 0 || !policy.isVolatile())
          && rank(policy, name, entry.expiresAt()) <= candidate.rank) {
        entry.delete();
        entry.announce(EventClass.EVICTED, "evicted");
        evictedKeys++;
        return true;
      }
    }
    return false;
  }

  private long rank(EvictionPolicy policy, byte[] name, long expiresAt) {
    return policy == EvictionPolicy.VOLATILE_TTL
        ? expiresAt
        : accesses.isOn() ? accesses.rank(name, databases.now()) : 0;
  }

  private static long evictable(EvictionPolicy policy, Database database) {
    return policy.isVolatile() ? database.expiring() : database.size();
  }

  private void choose(EvictionPolicy policy) {
    long total = 0;
    for (int index = 0; index < Databases.COUNT; index++) {
      total += evictable(policy, databases.get(index));
    }
    List<Candidate> sample = new ArrayList<>();
    for (int index = 0; index < Databases.COUNT; index++) {
      long own = evictable(policy, databases.get(index));
      if (own > 0) {
        sample(policy, index, (int) Math.min(own, Math.ceilDiv(own * SAMPLE, total)), sample);
      }
    }
    Collections.shuffle(sample, ThreadLocalRandom.current());
    sample.sort(Comparator.comparingLong(Candidate::rank));
    chosen.addAll(
        sample.subList(0, Math.min(CHOSEN, Math.ceilDiv(sample.size(), SAMPLE / CHOSEN))));
  }

  private void sample(EvictionPolicy policy, int index, int count, List<Candidate> sample) {
    int wanted = sample.size() + count;
    Database.TimeVisitor collector =
        (name, expiresAt) -> {
          if (databases.reserved.test(name)) {
            reservedKeys++;
          } else if (expiresAt != 0 || !policy.isVolatile()) {
            sample.add(new Candidate(new DatabaseKey(index, name), rank(policy, name, expiresAt)));
          }
          return sample.size() < wanted && reservedKeys < SEARCH_MAX;
        };
    Database database = databases.get(index);
    for (int pass = 0;
        pass < 2 && sample.size() < wanted && policy != EvictionPolicy.VOLATILE_TTL;
        pass++) {
      positions[index] = database.visitFrom(positions[index], SEARCH_MAX, collector);
    }
    if (sample.size() < wanted && policy.isVolatile()) {
      database.visitExpiring(collector);
    }
  }
}
