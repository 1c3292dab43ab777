package dev.varve.sql.script;

import dev.varve.sql.session.RestartingStore;
import dev.varve.sql.session.RestartingStore.Restart;
import java.sql.SQLException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens the store again after each statement that has written to it, unless a session would lose
/// state.
final class RestartingInterpreter extends ReplayInterpreter {
  private final RestartingStore disk;
  private final @Nullable Restart how;
  private boolean changed;

  /// @param base chooses the tables' engine and the threads
  /// @param how null for a random way each time
  RestartingInterpreter(
      Configuration base, RestartingStore disk, @Nullable Restart how, List<Script.Step> section) {
    super(base, disk.store(), disk.tuning, section);
    this.disk = disk;
    this.how = how;
  }

  @Override
  public String run(Script.Step step) throws SQLException {
    if (changed && mayReplaceSessions(step)) {
      replaceSessions(() -> {
        if (how == null) {
          disk.restart(database);
        } else {
          disk.restart(database, how);
        }
        continueWith(disk.store());
      });
      changed = false;
    }
    long before = disk.store().lastSequence();
    String result = super.run(step);
    changed |= disk.store().lastSequence() != before;
    return result;
  }
}
