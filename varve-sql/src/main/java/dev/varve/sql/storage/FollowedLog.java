package dev.varve.sql.storage;

import dev.varve.kv.Change;
import dev.varve.sql.catalog.Entry;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/// Keeps the memory of a [SqlStore] in step with the log entries that a follower applies.
///
/// An entry is applied under the commit lock, and counts as one commit to the spaces that it
/// writes. Snapshots are taken under the same lock. The catalog and the sequences are read again
/// when a statement next needs them, so a follower without readers decodes nothing.
///
/// @threads safe
public final class FollowedLog {
  private static final String PREFIX = "varve:layer:" + Storage.LAYER + ":";
  private static final String CATALOG = PREFIX + CatalogRecords.NAME;
  private static final String STAGING = PREFIX + StagedCommits.KEYSPACE;

  private final SqlStore store;
  private final Runnable requireReadable;
  private volatile boolean catalogChanged = true;
  private volatile boolean ended;
  private volatile boolean dropped;

  // Guarded by the commit lock.
  private Map<Integer, SpaceState> spaces = Map.of();
  private boolean sequencesChanged;
  private boolean loading;

  FollowedLog(SqlStore store, Runnable requireReadable) {
    this.store = store;
    this.requireReadable = requireReadable;
  }

  /// Returns whether the tables were replaced as a whole, so that the database must be reopened.
  public boolean hasEnded() {
    return ended;
  }

  /// Runs `write`, which applies these changes to the store.
  public void apply(List<Change> changes, Runnable write) {
    if (changes.stream().noneMatch(change -> change.keyspace().startsWith(PREFIX))) {
      write.run();
      return;
    }
    store.committer.numbered(number -> {
      changes.forEach(change -> note(change, number));
      write.run();
    });
  }

  private void note(Change change, long number) {
    if (!change.keyspace().startsWith(PREFIX) || change.keyspace().equals(STAGING)) {
      return;
    }
    if (change instanceof Change.Load) {
      // The entry does not name the space of a sorted run.
      spaces.values().forEach(state -> written(state, number));
      return;
    }
    boolean catalog = change.keyspace().equals(CATALOG);
    byte[] key =
        switch (change) {
          case Change.Put put -> put.key();
          case Change.Delete delete -> delete.key();
          case Change.DeleteRange delete when !catalog -> delete.range().from();
          default -> null;
        };
    if (key == null || key.length == 0) {
      ended |= !(change instanceof Change.CreateKeyspace);
    } else if (!catalog) {
      SpaceState state = spaces.get(Keys.spaceId(key));
      if (state != null) {
        written(state, number);
      }
    } else if (key[0] == 'c') {
      sequencesChanged = true;
      SpaceState state = spaces.get(ByteBuffer.wrap(key).getInt(1));
      if (state != null && change instanceof Change.Put put) {
        state.rows = ByteBuffer.wrap(put.value()).getLong();
      }
    } else if (key[0] == 's') {
      // A staged commit changes its spaces with its record.
      spaces.values().forEach(state -> written(state, number));
      catalogChanged = true;
    } else if (key[0] == 'h') {
      catalogChanged = true;
    }
  }

  private static void written(SpaceState state, long number) {
    state.lastCommit = number;
    state.summary = null;
  }

  /// Takes a snapshot that holds whole entries and matches the schema.
  ReadView view(Supplier<ReadView> snapshot) {
    return store.committer.computeSerially(() -> {
      requireReadable.run();
      if (ended) {
        throw new SqlException(
            SqlState.ADMIN_SHUTDOWN, "this node's copy of the tables is being replaced");
      }
      loadCatalog();
      return snapshot.get();
    });
  }

  /// Reads the catalog again if it has changed, unless the copy is incomplete.
  void refresh() {
    if (catalogChanged) {
      store.committer.serially(() -> {
        try {
          requireReadable.run();
        } catch (SqlException _) {
          return; // The next snapshot reports it.
        }
        loadCatalog();
      });
    }
  }

  private void loadCatalog() {
    if (!catalogChanged || loading || ended) {
      return;
    }
    loading = true;
    try {
      store.staged.pending = Map.of();
      records().ifPresent(store::load);
      Map<Integer, SpaceState> current = new HashMap<>();
      for (Entry entry : store.schema().catalog().entries()) {
        entry.definition().spaces().forEach(space -> current.put(space.id(), store.open(space)));
      }
      Set<Space> gone = new HashSet<>();
      spaces.values().forEach(state -> gone.add(state.space));
      for (SpaceState state : current.values()) {
        if (!gone.remove(state.space)) {
          written(state, store.committer.visible());
        }
      }
      store.forget(gone);
      dropped = dropped || !gone.isEmpty();
      spaces = current;
      sequencesChanged = false;
      catalogChanged = false;
    } finally {
      loading = false;
    }
  }

  /// Reads the positions of the sequences again if they may have changed.
  void refreshSequences() {
    store.committer.serially(() -> {
      refresh();
      if (sequencesChanged && !catalogChanged) {
        sequencesChanged = false;
        CatalogRecords catalog = records().orElseThrow();
        spaces.values().forEach(catalog::readCounters);
        new SequenceRecords(store).load(catalog);
      }
    });
  }

  private Optional<CatalogRecords> records() {
    return CatalogRecords.of(store.storage.store());
  }

  /// Frees the memory of the text and vector indexes that were dropped. Call it periodically.
  public void closeDropped() {
    if (dropped) {
      dropped = false;
      store.derivedIndexes.close(false);
    }
  }
}
