package dev.varve.store.state;

import dev.varve.format.HistoryFile;
import dev.varve.format.StoreId;
import dev.varve.fs.FileSystem;
import dev.varve.kv.History;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/// The history of an open store. Its own epoch is stored before its first commit.
///
/// @threads safe
public final class StoreHistory {
  private final StoreEnvironment environment;
  private final Path directory;
  private volatile History current;

  /// The last commit before this run, or -1 once the run has its epoch.
  private long after;

  /// @param stored whether the directory has the file
  /// @param created whether the store is new, so that its identity serves as the first epoch
  /// @throws IOException if an I/O error occurs
  public StoreHistory(
      StoreEnvironment environment,
      Path directory,
      StoreId id,
      long lastSequence,
      boolean stored,
      boolean created)
      throws IOException {
    this.environment = environment;
    this.directory = directory;
    // An encrypted copy takes over the file of the store that it replaces.
    after = created || environment.fileSystem() instanceof StagedFiles ? -1 : lastSequence;
    History found =
        stored ? HistoryFile.read(environment.fileSystem(), directory) : HistoryFile.first(id);
    if (found == null) {
      System.getLogger("dev.varve")
          .log(
              System.Logger.Level.WARNING,
              directory.resolve(HistoryFile.NAME)
                  + " is corrupt, so the store starts a new history");
      found = HistoryFile.fork(HistoryFile.first(id), environment.newEpoch(0));
    }
    current = found;
  }

  /// Returns the history of all commits so far.
  public History current() {
    return current;
  }

  /// Returns a new history for a copy as of a commit.
  public History fork(long sequence) {
    return HistoryFile.fork(current, environment.newEpoch(sequence));
  }

  /// Durably replaces the open fork.
  ///
  /// @throws IOException if an I/O error occurs; nothing has changed
  public synchronized void setOpenFork(FileSystem files, History.@Nullable OpenFork fork)
      throws IOException {
    History next = current.withOpenFork(fork);
    HistoryFile.write(files, directory, next);
    current = next;
  }

  /// Stores the epoch of this run, unless it has one.
  ///
  /// @throws IOException if an I/O error occurs; the call may be repeated
  public synchronized void begin(FileSystem files) throws IOException {
    if (after >= 0) {
      History next = HistoryFile.with(current, environment.newEpoch(after));
      HistoryFile.write(files, directory, next);
      current = next;
      after = -1;
    }
  }
}
