package dev.varve.rigs;

import dev.varve.Varve;
import dev.varve.format.StoreFileName;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.Backups;
import dev.varve.kv.FormatException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.VerifyReport;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Opens what a script made of its store besides, a checkpoint and backups, where a cut or a fault
/// left it: what was reported as made is there, whatever is there is whole, and shows the store as
/// it was.
///
/// @threads one at a time
final class CopiesCheck {
  private static final Path RESTORED = Path.of("/memory/restored");

  /** Reading every backup again takes longer than recovering the store. */
  private static final int RESTORE_EVERY = 3;

  private final RigCase rigCase;
  private final ScriptRun run;
  private final Findings findings;

  CopiesCheck(RigCase rigCase, ScriptRun run, Findings findings) {
    this.rigCase = rigCase;
    this.run = run;
    this.findings = findings;
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new PromiseBroken(what);
    }
  }

  /// @param number chooses what is restored, if anything
  /// @throws PromiseBroken when something is missing or wrong
  void check(MemoryFileSystem fs, long number) {
    checkpoint(fs);
    backups(fs, number);
  }

  /** What the store did since must not have changed the files that they share. */
  private void checkpoint(MemoryFileSystem fs) {
    ScriptRun.@Nullable Copy made = run.checkpoint();
    if (!fs.exists(RigStore.CHECKPOINT.resolve(StoreFileName.CATALOG))) {
      require(made == null, "the checkpoint is not there");
      return;
    }
    findings.count("checkpoints opened", 1);
    compare(fs, RigStore.CHECKPOINT, "the checkpoint", made == null ? newest() : made);
  }

  /** A copy that is being made. */
  private ScriptRun.Copy newest() {
    return new ScriptRun.Copy(run.promise().issued(), run.newest());
  }

  private void compare(MemoryFileSystem fs, Path directory, String what, ScriptRun.Copy expected) {
    RigStore copy = new RigStore(fs, directory, rigCase.setup(rigCase.options()), new HandClock());
    long last = copy.recovered();
    require(last == expected.commit(), what + " has " + last + " commits");
    @Nullable String difference = copy.difference(expected.state());
    require(difference == null, what + ": " + difference);
    copy.close();
  }

  private void backups(MemoryFileSystem fs, long number) {
    if (!fs.exists(RigStore.BACKUPS)) {
      require(run.backups().isEmpty(), "the backups are not there");
      return;
    }
    Backups backups = Varve.backups(fs, RigStore.BACKUPS, RigStore.key(rigCase.encrypted()));
    List<BackupInfo> found = backups.list();
    List<Long> commits = found.stream().map(BackupInfo::sequenceNumber).toList();
    List<Long> made = run.backups().stream().map(ScriptRun.Copy::commit).toList();
    require(
        commits.containsAll(made),
        "expected backups of the commits " + made + ", found " + commits);
    if (found.isEmpty() || number % RESTORE_EVERY != 0) {
      return;
    }
    VerifyReport report = backups.check(ProgressListener.NONE);
    require(report.isSound(), "the backups: " + report.problems());
    long choice = number / RESTORE_EVERY;
    BackupInfo one = found.get((int) (choice % found.size()));
    long between = one.sequenceNumber() - one.historyFrom();
    if (between > 1 && choice % 2 == 0) {
      restoreCommit(fs, backups, one.historyFrom() + 1 + choice % (between - 1));
    } else {
      restore(fs, backups, new RestorePoint.Backup(one.number()), expected(one.sequenceNumber()));
      findings.count("backups restored", 1);
    }
  }

  private ScriptRun.Copy expected(long commit) {
    for (ScriptRun.Copy made : run.backups()) {
      if (made.commit() == commit) {
        return made;
      }
    }
    ScriptRun.Copy newest = newest();
    require(commit <= newest.commit(), "a backup has " + commit + " commits");
    return commit == newest.commit() ? newest : anyEngine(commit);
  }

  /** The state after a commit; what a keyspace's engine was then, it does not tell. */
  private ScriptRun.Copy anyEngine(long commit) {
    return new ScriptRun.Copy(commit, run.state(commit).withAnyEngine());
  }

  private void restore(
      MemoryFileSystem fs, Backups backups, RestorePoint point, ScriptRun.Copy expected) {
    var _ = backups.restore(point, RESTORED, ProgressListener.NONE);
    compare(fs, RESTORED, "the store restored to " + point, expected);
  }

  private void restoreCommit(MemoryFileSystem fs, Backups backups, long commit) {
    try {
      restore(fs, backups, new RestorePoint.Commit(commit), anyEngine(commit));
      findings.count("restored between backups", 1);
    } catch (FormatException e) {
      // The files of a bulk load may be merged by then; the error says so, and what else there is.
      if (!String.valueOf(e.getMessage()).contains("is a bulk load")) {
        throw e;
      }
      findings.count("restores of merged loads refused", 1);
    }
  }
}
