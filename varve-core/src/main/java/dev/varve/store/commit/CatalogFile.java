package dev.varve.store.commit;

import dev.varve.fs.NoSpaceException;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.StoreFailedException;
import dev.varve.log.Log;
import dev.varve.log.LogHistory;
import dev.varve.store.state.Catalog;
import dev.varve.store.state.FeedConsumers;
import dev.varve.store.state.StoredOptions;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;

/// The catalog on the device: the newest one, and how the next takes its place.
///
/// @threads safe
public final class CatalogFile {
  private final StoreCore store;
  private final Log log;
  private final FeedConsumers consumers;

  /** One catalog at a time; held while it is written. */
  private final ReentrantLock lock = new ReentrantLock();

  private volatile Catalog newest;

  /** Whether the catalog knows that this process has begun the log. */
  private volatile boolean begunNoted;

  /// @param consumers who follows the store, and where each is
  CatalogFile(StoreCore store, Log log, Catalog newest, FeedConsumers consumers) {
    this.store = store;
    this.log = log;
    this.newest = newest;
    this.consumers = consumers;
  }

  /// The catalog that stands now.
  Catalog newest() {
    return newest;
  }

  /// Writes a catalog of these keyspaces.
  ///
  /// @throws NoSpaceException when the device is full; the one before stands
  /// @throws IOException when the device refuses, which fails the store
  void write(
      long catalogThrough,
      int nextKeyspace,
      LogHistory.Kept segments,
      List<Catalog.Entry> keyspaces)
      throws IOException {
    lock.lock();
    try {
      Catalog next =
          new Catalog(
              newest.store(),
              newest.edition() + 1,
              store.clock().wallMillis(),
              catalogThrough,
              log.durableThrough(),
              nextKeyspace,
              begunNoted ? log.incarnation() : newest.incarnation(),
              segments,
              StoredOptions.text(store.options()),
              consumers.all(),
              store.keyspaceTable().droppedAfter(log.history().keptAfter()),
              keyspaces);
      try {
        next.write(store.fileSystem(), store.directory());
      } catch (NoSpaceException full) {
        throw full;
      } catch (IOException e) {
        throw store.pipeline().fail(e);
      }
      newest = next;
      store.keyspaceTable().forgetDropped(log.history().keptAfter());
    } finally {
      lock.unlock();
    }
  }

  /// Writes the same segments, given here, and keyspaces again, with what is new of the rest.
  ///
  /// @throws IOException as [#write]
  void write(LogHistory.Kept segments) throws IOException {
    lock.lock();
    try {
      write(newest.catalogThrough(), newest.nextKeyspace(), segments, newest.keyspaces());
    } finally {
      lock.unlock();
    }
  }

  /// Writes the same again, with what is new of the rest: who follows, and how far the log is
  /// durable.
  ///
  /// @throws IOException as [#write]
  void writeAgain() throws IOException {
    lock.lock();
    try {
      write(newest.segments());
    } finally {
      lock.unlock();
    }
  }

  /// Makes it durable who follows the store.
  ///
  /// @throws DiskFullException when the device is full; it is made durable with the next flush
  /// @throws StoreFailedException when the device refuses
  public void noteConsumers() {
    if (store.isEphemeral()) {
      return;
    }
    try {
      writeAgain();
    } catch (NoSpaceException e) {
      throw new DiskFullException(
          "the disk of "
              + store.directory()
              + " is full: the change to the consumers becomes durable with the next successful"
              + " flush",
          e);
    } catch (IOException e) {
      throw store.pipeline().fail(e);
    }
  }

  /// Writes it again unless nothing is new.
  ///
  /// @throws IOException as [#write]
  void writeLast() throws IOException {
    if (log.durableThrough() != newest.durableThrough()
        || !newest.options().equals(StoredOptions.text(store.options()))
        || !newest.consumers().equals(consumers.all())) {
      writeAgain();
    }
  }

  /// Notes, before the first commit of this process, that the log has begun: should its new
  /// segments ever be missing, that is noticed.
  ///
  /// @throws NoSpaceException when the device is full; it may be tried again
  /// @throws IOException when the device refuses
  void noteBegin() throws IOException {
    if (begunNoted || store.isEphemeral()) {
      return;
    }
    lock.lock();
    try {
      if (begunNoted) {
        return;
      }
      try {
        store.history().begin(store.fileSystem());
      } catch (NoSpaceException full) {
        throw full;
      } catch (IOException e) {
        throw store.pipeline().fail(e);
      }
      begunNoted = true;
      boolean written = false;
      try {
        writeAgain();
        written = true;
      } finally {
        begunNoted = written;
      }
    } finally {
      lock.unlock();
    }
  }

  /// Runs `work` while nobody writes the catalog.
  ///
  /// @throws IOException when `work` does
  public <T> T whileStill(Flusher.StillWork<T> work) throws IOException {
    lock.lock();
    try {
      return work.run(newest);
    } finally {
      lock.unlock();
    }
  }
}
