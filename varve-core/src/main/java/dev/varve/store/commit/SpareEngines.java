package dev.varve.store.commit;

import dev.varve.engine.Engine;
import dev.varve.format.FilesNumber;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.StoreIoException;
import dev.varve.store.state.KeyspaceState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The engines of a store that are no keyspace's: not yet, while a copy is made, or no more, while
/// moments are read that only they know.
///
/// @threads safe
public final class SpareEngines {
  /** A keyspace as it was, and as it is from one moment on. */
  private record Replaced(KeyspaceState old, KeyspaceState made) {}

  private static final Duration LOOK_AGAIN = Duration.ofMillis(100);

  private final StoreCore store;

  // Under this monitor, which is held for moments.
  private final List<KeyspaceState> coming = new ArrayList<>();
  private final List<Replaced> leaving = new ArrayList<>();
  private final List<KeyspaceState> ending = new ArrayList<>();
  private boolean looking;

  SpareEngines(StoreCore store) {
    this.store = store;
  }

  /// Makes an empty engine for a keyspace that has another still.
  ///
  /// @throws StoreIoException when the store's directory cannot be read
  KeyspaceState make(KeyspaceState of, KeyspaceOptions options) {
    synchronized (this) {
      Set<Integer> taken = files();
      taken.add(of.files());
      try {
        // What a crash left, or a switch that failed, is removed by a flush, and by nobody sooner.
        taken.addAll(ObsoleteFiles.numbers(store.fileSystem().list(store.directory())));
      } catch (IOException e) {
        throw new StoreIoException("the directory " + store.directory() + " cannot be read", e);
      }
      int files = FilesNumber.next(of.files());
      while (taken.contains(files)) {
        files = FilesNumber.next(files);
      }
      Engine engine = store.makeEngine(files, of.name(), options, store.budget());
      KeyspaceState made =
          new KeyspaceState(files, of.name(), options, engine, of.createdAt(), new byte[0]);
      coming.add(made);
      return made;
    }
  }

  /// Gives an engine up that did not become a keyspace's.
  ///
  /// @param named whether a catalog may name its files: then the next flush removes them
  void discard(KeyspaceState made, boolean named) {
    synchronized (this) {
      if (!coming.remove(made)) {
        // The store was closed meanwhile, and this with it.
        return;
      }
      ending.add(made);
    }
    end(made, named);
  }

  /// Takes note that an engine became a keyspace's, in the place of another.
  synchronized void replaced(KeyspaceState old, KeyspaceState made) {
    boolean _ = coming.remove(made);
    leaving.add(new Replaced(old, made));
  }

  /// Closes the engines that nobody reads any more, and looks again later for others.
  public void look() {
    try {
      endUnread();
    } finally {
      lookLater();
    }
  }

  private void endUnread() {
    List<Replaced> unread;
    synchronized (this) {
      // What is read from now on is read at the last of these, or later.
      long oldest = store.moments().readable()[0];
      unread =
          leaving.stream()
              .filter(each ->
                  (oldest >= each.made.since() && each.old.runs().isEmpty())
                      || each.made.latest().isDropped())
              .toList();
      leaving.removeAll(unread);
      unread.forEach(each -> ending.add(each.old));
    }
    for (Replaced each : unread) {
      each.made.forgetBefore();
      end(each.old, false);
    }
  }

  private synchronized void lookLater() {
    if (!leaving.isEmpty() && !looking) {
      looking = true;
      store.background().submitAfter(LOOK_AGAIN, this::lookAgain);
    }
  }

  private void lookAgain() {
    try {
      endUnread();
    } finally {
      // Not before: an engine waits, when it is closed, for compactions that may be in the queue. A
      // second look would have the next thread wait, too, and nobody would run them.
      synchronized (this) {
        looking = false;
      }
      lookLater();
    }
  }

  private void end(KeyspaceState state, boolean named) {
    state.engine().stop();
    state.engine().close();
    try {
      if (!named) {
        delete(state.files());
      }
    } catch (IOException e) {
      // No catalog names them: the next flush removes them.
      return;
    } finally {
      synchronized (this) {
        ending.remove(state);
      }
    }
  }

  private void delete(int files) throws IOException {
    List<String> names = store.fileSystem().list(store.directory());
    ObsoleteFiles.delete(store, ObsoleteFiles.of(files, names));
  }

  /// Returns whether the files of a replaced engine still exist, because older snapshots read them.
  public synchronized boolean areRead() {
    return !leaving.isEmpty() || !ending.isEmpty();
  }

  /// The numbers of their files.
  public synchronized Set<Integer> files() {
    Set<Integer> files = new HashSet<>();
    all().forEach(state -> files.add(state.files()));
    ending.forEach(state -> files.add(state.files()));
    return files;
  }

  private synchronized List<KeyspaceState> all() {
    List<KeyspaceState> all = new ArrayList<>(coming);
    leaving.forEach(each -> all.add(each.old));
    return all;
  }

  /// Has them end their work in the background, before the store closes.
  void stop() {
    all().forEach(state -> state.engine().stop());
  }

  /// Closes them with the store. What is left of their files is removed by a flush of the next
  /// process.
  void close() {
    List<KeyspaceState> all;
    synchronized (this) {
      all = all();
      coming.clear();
      leaving.clear();
    }
    all.forEach(state -> state.engine().close());
  }
}
