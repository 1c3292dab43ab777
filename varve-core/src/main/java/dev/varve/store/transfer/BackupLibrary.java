package dev.varve.store.transfer;

import dev.varve.backup.BackupCheck;
import dev.varve.backup.BackupPruning;
import dev.varve.backup.BackupRestore;
import dev.varve.backup.ByteProgress;
import dev.varve.fs.LockHeldException;
import dev.varve.fs.LockHolder;
import dev.varve.fs.NoSpaceException;
import dev.varve.kv.BackupHistory;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupReport;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.DiskFullException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.PruneReport;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.VarveException;
import dev.varve.kv.VerifyReport;
import dev.varve.store.state.StoreEnvironment;
import dev.varve.store.state.ThrottledListener;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A directory of backups, as its user sees it.
///
/// @threads as [Backups]
public final class BackupLibrary implements Backups {
  private final StoreEnvironment environment;
  private final Path directory;

  public BackupLibrary(StoreEnvironment environment, Path directory) {
    this.environment = environment;
    this.directory = directory;
  }

  /** Work with files. */
  private interface Work<T> {
    T run() throws IOException;
  }

  private <T> T run(Path where, Work<T> work) {
    try {
      return work.run();
    } catch (IOException e) {
      throw translated(where, e);
    }
  }

  /// An error of the operating system as users are told of it.
  ///
  /// @param where what was written or read
  static VarveException translated(Path where, IOException e) {
    return switch (e) {
      case LockHeldException held -> {
        @Nullable LockHolder holder = held.holder().orElse(null);
        yield StoreLockedException.ofBackups(
            where,
            holder == null ? -1 : holder.processId(),
            holder == null ? null : holder.since(),
            held);
      }
      case NoSpaceException full ->
          new DiskFullException(
              "the disk of "
                  + where
                  + " is full: the partial output was removed. Free disk space and try again",
              full);
      default -> new StoreIoException("the files in " + where + " cannot be read or written", e);
    };
  }

  private ByteProgress progress(ProgressListener listener) {
    return new ByteProgress(
        new ThrottledListener(listener, environment.clock()), environment.clock());
  }

  @Override
  public List<BackupInfo> list() {
    return run(directory, () -> BackupCheck.list(environment.fileSystem(), directory));
  }

  @Override
  public List<BackupInfo> archives() {
    return run(directory, () -> BackupCheck.archives(environment.fileSystem(), directory));
  }

  @Override
  public BackupReport restore(RestorePoint point, Path to, ProgressListener listener) {
    return restoreFrom(null, point, to, listener);
  }

  @Override
  public BackupReport restore(
      long history, RestorePoint point, Path to, ProgressListener listener) {
    return restoreFrom(history, point, to, listener);
  }

  private BackupReport restoreFrom(
      @Nullable Long history, RestorePoint point, Path to, ProgressListener listener) {
    return run(
        to,
        () ->
            BackupRestore.restore(
                environment.fileSystem(),
                directory,
                history,
                point,
                to,
                environment.keys(),
                environment::newEpoch,
                progress(listener)));
  }

  @Override
  public VerifyReport check(ProgressListener listener) {
    return run(
        directory,
        () -> BackupCheck.check(environment.fileSystem(), directory, progress(listener)));
  }

  @Override
  public PruneReport prune(BackupRetention retention) {
    return pruneIn(null, retention);
  }

  @Override
  public PruneReport prune(long history, BackupRetention retention) {
    return pruneIn(history, retention);
  }

  @Override
  public void retireHistory(long history) {
    try {
      BackupPruning.retire(environment.fileSystem(), directory, history);
    } catch (IOException e) {
      throw translated(directory, e);
    }
  }

  private PruneReport pruneIn(@Nullable Long history, BackupRetention retention) {
    return run(
        directory,
        () ->
            BackupPruning.prune(
                environment.fileSystem(),
                directory,
                history,
                retention,
                environment.clock().wallMillis(),
                progress(ProgressListener.NONE)));
  }

  @Override
  public List<BackupHistory> histories() {
    return run(directory, () -> BackupCheck.histories(environment.fileSystem(), directory));
  }

  @Override
  public PruneReport dropHistory(long history) {
    return run(
        directory,
        () ->
            BackupPruning.dropHistory(
                environment.fileSystem(), directory, history, progress(ProgressListener.NONE)));
  }
}
