package dev.varve.store;

import dev.varve.kv.MemoryReservation;
import dev.varve.kv.SpillFile;
import dev.varve.kv.StoreClosedException;
import dev.varve.store.commit.StoreCore;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/// The memory reservations and spill files of one store. Closing it releases those still open,
/// because the budget may be shared with stores that stay open.
///
/// @threads safe
final class LayerResources {
  private final StoreCore store;
  private final Set<StoreSpillFile> files = ConcurrentHashMap.newKeySet();

  // Guarded by this, as is the state of each reservation.
  private long reserved;
  private boolean closed;

  LayerResources(StoreCore store) {
    this.store = store;
  }

  MemoryReservation reservation() {
    store.pipeline().requireOpen();
    return new Reservation();
  }

  /// Closing the store's account on the budget releases this memory.
  MemoryReservation cacheReservation(LongConsumer evict) {
    store.pipeline().requireOpen();
    return new CacheReservation(store.budget(), evict, store.pipeline()::requireOpen);
  }

  SpillFile createSpillFile() {
    store.pipeline().requireOpen();
    StoreSpillFile file = new StoreSpillFile(store, files::remove);
    files.add(file);
    synchronized (this) {
      if (closed) {
        file.close();
        throw new StoreClosedException("the store is closed");
      }
    }
    return file;
  }

  void close() {
    synchronized (this) {
      closed = true;
      store.budget().use(-reserved);
      reserved = 0;
    }
    files.forEach(StoreSpillFile::close);
  }

  private final class Reservation implements MemoryReservation {
    private long held;
    private boolean ended;

    @Override
    public boolean tryReserve(long bytes) {
      synchronized (LayerResources.this) {
        requireReservable(bytes);
        // The other half stays available to writers, so that queries cannot starve them.
        boolean fits =
            bytes <= store.budget().bytesMax() / 2 - reserved && store.budget().fitsSoon(bytes);
        if (fits) {
          charge(bytes);
        }
        return fits;
      }
    }

    @Override
    public boolean awaitReserve(long bytes) {
      synchronized (LayerResources.this) {
        requireReservable(bytes);
      }
      long max = store.budget().bytesMax();
      long needed = Math.min(bytes, max) + max / 16;
      store.pipeline().awaitMemory(needed);
      synchronized (LayerResources.this) {
        requireReservable(bytes);
        boolean fits = store.budget().fitsSoon(needed);
        if (fits) {
          charge(bytes);
        }
        return fits;
      }
    }

    @Override
    public void reserve(long bytes) {
      synchronized (LayerResources.this) {
        requireReservable(bytes);
        charge(bytes);
      }
    }

    @Override
    public void release(long bytes) {
      synchronized (LayerResources.this) {
        if (ended || closed) {
          return;
        }
        if (bytes < 0 || bytes > held) {
          throw new IllegalArgumentException("cannot release " + bytes + " of " + held + " bytes");
        }
        charge(-bytes);
      }
    }

    @Override
    public long bytes() {
      synchronized (LayerResources.this) {
        return closed ? 0 : held;
      }
    }

    @Override
    public void close() {
      synchronized (LayerResources.this) {
        release(held);
        ended = true;
      }
    }

    private void requireReservable(long bytes) {
      if (ended || closed) {
        throw new StoreClosedException("the memory reservation or its store is closed");
      }
      if (bytes < 0) {
        throw new IllegalArgumentException("cannot reserve " + bytes + " bytes");
      }
    }

    private void charge(long bytes) {
      reserved = Math.addExact(reserved, bytes);
      held += bytes;
      store.budget().use(bytes);
    }
  }
}
