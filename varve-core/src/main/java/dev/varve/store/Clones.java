package dev.varve.store;

import dev.varve.kv.KeyProvider;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreClosedException;
import dev.varve.kv.StoreFailedException;
import dev.varve.kv.StoreIoException;
import dev.varve.store.commit.StoreCore;
import dev.varve.store.transfer.CloneImage;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// A store's open clones and, if it is a clone itself, its hold on the source.
///
/// @threads safe
final class Clones {
  /// It refers to the source, which would otherwise be closed as a leak once unreachable.
  private record Origin(OpenStore source, OpenStore copy, CloneImage image) {}

  private final Set<OpenStore> open = ConcurrentHashMap.newKeySet();
  private volatile @Nullable Origin origin;
  private boolean closed;

  synchronized Store open(OpenStore source, @Nullable KeyProvider keys) {
    if (closed) {
      throw new StoreClosedException("the store is closed");
    }
    StoreCore core = source.core();
    CloneImage image = new CloneImage(core);
    OpenStore clone = null;
    try {
      clone =
          (OpenStore)
              StoreOpener.open(
                  core.environment().withKeys(keys).inMemory(image.take()),
                  image.directory(),
                  core.options(),
                  ProgressListener.NONE);
      clone.clones.origin = new Origin(source, clone, image);
      open.add(clone);
      return clone;
    } catch (IOException e) {
      throw new StoreIoException("the store in " + core.directory() + " cannot be cloned", e);
    } finally {
      if (clone == null) {
        image.close();
      }
    }
  }

  /// Closes the clones, before their source closes.
  synchronized void closeAll() {
    closed = true;
    for (OpenStore clone : open) {
      try {
        clone.close();
      } catch (StoreFailedException _) {
        // The clone is closed, and its failure is not the source's.
      }
    }
  }

  /// Releases the source's files, after a clone has closed.
  void releaseSource() {
    Origin from = origin;
    if (from != null && from.source.clones.open.remove(from.copy)) {
      origin = null;
      from.image.close();
    }
  }
}
