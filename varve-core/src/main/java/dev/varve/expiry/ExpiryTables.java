package dev.varve.expiry;

import dev.varve.base.Clock;
import dev.varve.kv.Codec;
import dev.varve.kv.ExpiringKeyspace;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/// The expiring keyspaces of one store.
///
/// @threads safe
public final class ExpiryTables {
  /// The layer that owns expiring keyspaces. Unlike other layers', they are mutually independent.
  public static final String LAYER = "varve.expiry";

  private final Store store;
  private final Clock clock;
  private final Runnable awaitDurable;
  private final Map<Integer, ExpiryTable> tables = new ConcurrentHashMap<>();

  /** Tables whose last sweep failed, so that a lasting error is logged once. */
  private final Set<ExpiryTable> failing = ConcurrentHashMap.newKeySet();

  /** An import counts and may undo its entries, so no sweep runs during one. */
  private final AtomicInteger imports = new AtomicInteger();

  /// @param awaitDurable waits until all visible commits meet the store's durability
  public ExpiryTables(Store store, Clock clock, Runnable awaitDurable) {
    this.store = store;
    this.clock = clock;
    this.awaitDurable = awaitDurable;
  }

  /// Returns an expiring keyspace, creating it if it is missing.
  public <K, V> ExpiringKeyspace<K, V> open(
      String name, KeyspaceOptions options, Codec<K> keys, Codec<V> values) {
    if (!options.engine().isOrdered()) {
      throw new UsageException(
          "an expiring keyspace needs an ordered engine, not " + options.engine());
    }
    return new TypedExpiringKeyspace<>(
        table(store.layerKeyspace(LAYER, name, options)), keys, values, awaitDurable);
  }

  /// Drops an expiring keyspace.
  public void drop(String name) {
    Optional<Keyspace> keyspace = store.findLayerKeyspace(LAYER, name);
    store.dropLayerKeyspace(LAYER, name);
    keyspace.ifPresent(dropped -> tables.remove(dropped.id()));
  }

  /// Runs an import while the background sweep is paused.
  public <T> T paused(Supplier<T> work) {
    synchronized (this) {
      imports.incrementAndGet();
    }
    try {
      return work.get();
    } finally {
      imports.decrementAndGet();
    }
  }

  private ExpiryTable table(Keyspace keyspace) {
    return tables.computeIfAbsent(keyspace.id(), _ -> new ExpiryTable(store, keyspace, clock));
  }

  /// Sweeps every table once, including those not opened yet. Returns whether work remains.
  synchronized boolean sweep() {
    boolean more = false;
    if (imports.get() == 0) {
      for (Keyspace keyspace : store.layerKeyspaces(LAYER).values()) {
        more |= sweep(table(keyspace));
      }
    }
    return more;
  }

  private boolean sweep(ExpiryTable table) {
    try {
      boolean more = table.sweep();
      failing.remove(table);
      return more;
    } catch (StoreClosedException | StoreFailedException e) {
      // The keyspace was dropped, or the store already reports its failure to every writer.
      return false;
    } catch (VarveException e) {
      if (failing.add(table)) {
        ExpirySweeper.warn(e);
      }
      return false;
    }
  }
}
