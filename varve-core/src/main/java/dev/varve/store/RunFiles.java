package dev.varve.store;

import dev.varve.engine.EngineRun;
import dev.varve.store.state.KeyspaceState;
import dev.varve.store.state.OpenRuns;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/// The stored entries of a sorted run, in the format of one engine.
///
/// @threads as [EngineRun]
/// @lifetime until [#close]; the engine stays open that long
@NullMarked
record RunFiles(KeyspaceState state, EngineRun data, OpenRuns.Run entry) {
  /// Starts a run in a keyspace's current engine, or returns null if that has no runs.
  static @Nullable RunFiles start(KeyspaceState keyspace) {
    KeyspaceState state = keyspace.latest();
    OpenRuns.Run entry = state.runs().add();
    EngineRun data = null;
    try {
      if (state.isSucceeded()) {
        return start(state);
      }
      data = state.engine().newRun();
      return data == null ? null : new RunFiles(state, data, entry);
    } finally {
      if (data == null) {
        entry.close();
      }
    }
  }

  void close() {
    try {
      data.close();
    } finally {
      entry.close();
    }
  }
}
