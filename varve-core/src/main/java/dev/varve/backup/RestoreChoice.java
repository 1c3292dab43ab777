package dev.varve.backup;

import dev.varve.backup.Histories.Branch;
import dev.varve.kv.Bookmark;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.History;
import dev.varve.kv.RestorePoint;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Chooses the backup and the log for a restore, from the manifests alone.
///
/// @threads one at a time
final class RestoreChoice {
  /// How users accept less than they asked for.
  static final String EARLIER = "--or-earlier (RestorePoint.orEarlier)";

  private static final Comparator<CommitRestore> BY_COMMIT =
      Comparator.comparingLong(CommitRestore::sequence);

  /// What to restore.
  ///
  /// @param until the time at which the log is cut, or null
  record Plan(CommitRestore commits, @Nullable Instant until, boolean orEarlier) {}

  private final BackupDirectory directory;
  private final boolean hasKeys;
  private boolean orEarlier;

  RestoreChoice(BackupDirectory directory, boolean hasKeys) {
    this.directory = directory;
    this.hasKeys = hasKeys;
  }

  /// @param history the number of a history, or null for the only one that the point can mean
  Plan choose(@Nullable Long history, RestorePoint point) throws IOException {
    BackupDirectory.Content content = directory.list();
    if (content.backups().isEmpty()) {
      throw new FormatException(directory.path(), "there are no backups in " + directory.path());
    }
    if (history == null && point instanceof RestorePoint.Backup(long number)) {
      return plan(CommitRestore.of(directory.read(number)));
    }
    Histories histories = new Histories(directory, content);
    List<Branch> branches = history == null ? histories.all() : List.of(histories.named(history));
    return switch (point) {
      case RestorePoint.OrEarlier(RestorePoint target) -> {
        orEarlier = true;
        yield choose(history, target);
      }
      case RestorePoint.Newest _ -> {
        List<Branch> current = Histories.current(branches);
        histories.requireReadableAfter(current.isEmpty() ? 0 : current.getLast().end().number());
        List<CommitRestore> ends = ends(histories.only(current).backups(), 0);
        yield plan(ends.stream().max(BY_COMMIT).orElseThrow());
      }
      case RestorePoint.Backup(long number) ->
          branches.getFirst().backups().stream()
              .filter(each -> each.number() == number)
              .map(each -> plan(CommitRestore.of(each)))
              .findAny()
              .orElseThrow(() -> none(number + " of history " + history, ""));
      case RestorePoint.Commit(long sequence) -> {
        histories.requireReadableAfter(0);
        yield atCommit(holders(histories, branches, sequence), sequence);
      }
      case RestorePoint.Time(Instant time) -> {
        histories.requireReadableAfter(0);
        List<Branch> begun = branches.stream().filter(each -> each.hadBegunAt(time)).toList();
        yield atTime(
            begun.isEmpty() ? List.of() : histories.only(Histories.current(begun)).backups(), time);
      }
    };
  }

  private Plan plan(CommitRestore commits) {
    return new Plan(commits, null, orEarlier);
  }

  /// Returns a backup, and the end of the log that was archived after it.
  ///
  /// @param backups newest first
  private List<CommitRestore> ends(List<BackupManifest> backups, int index) throws IOException {
    BackupManifest backup = backups.get(index);
    List<CommitRestore> ends = new ArrayList<>(List.of(CommitRestore.of(backup)));
    if (skipsLog(backup)) {
      return ends;
    }
    BackupManifest own = archiveOf(backup);
    if (own != null) {
      ends.add(new CommitRestore(backup, own, own.sequence()));
    } else if (index + 1 < backups.size()) {
      // Until a backup has its own archive, that of the backup before has the later commits.
      BackupManifest before = backups.get(index + 1);
      BackupManifest log = archiveOf(before);
      if (log != null && log.sequence() >= backup.sequence() && !made(log).isBefore(made(backup))) {
        ends.add(
            new CommitRestore(
                log.sequence() > backup.sequence() ? before : backup, log, log.sequence()));
      }
    }
    return ends;
  }

  /// Cutting an encrypted log needs the key. An exact restore fails without it.
  private boolean skipsLog(BackupManifest backup) {
    return orEarlier && !hasKeys && backup.envelope().store().cipher().isOn();
  }

  private @Nullable BackupManifest archiveOf(BackupManifest backup) throws IOException {
    try {
      return directory.readArchive(backup.number());
    } catch (CorruptionException e) {
      if (orEarlier) {
        return null;
      }
      throw CorruptionException.ofBackup(
          directory.path(new BackupFileName.Archive(backup.number())),
          e.offset(),
          e.expected(),
          e.found() + ". It may hold later commits; " + EARLIER + " does without it");
    }
  }

  private Plan atTime(List<BackupManifest> backups, Instant time) throws IOException {
    // After the clock was set back, the latest backup by time is not the latest by number.
    BackupManifest backup =
        backups.stream()
            .filter(each -> !made(each).isAfter(time))
            .max(Comparator.comparing(RestoreChoice::made))
            .orElseThrow(() -> none("as old as " + time, ""));
    int index = backups.indexOf(backup);
    BackupManifest next = index == 0 ? null : backups.get(index - 1);
    if (lasts(CommitRestore.of(backup), time, next)) {
      return plan(CommitRestore.of(backup));
    }
    List<CommitRestore> ends = ends(backups, index);
    if (next != null
        && next.historyFrom() == backup.sequence()
        && next.sequence() > backup.sequence()
        && !skipsLog(backup)) {
      ends.add(new CommitRestore(backup, next, next.sequence()));
    }
    for (CommitRestore end : ends) {
      if (lasts(end, time, next)) {
        return new Plan(end, time, orEarlier);
      }
    }
    CommitRestore last = ends.reversed().stream().max(BY_COMMIT).orElseThrow();
    if (orEarlier) {
      return new Plan(last, time, true);
    }
    throw inexact(
        time,
        "the last state before it is commit "
            + last.sequence()
            + " at "
            + made(last.after())
            + (next == null
                ? ", and nothing later is known. If the store still exists, archive its log first"
                : ", and the commits from there to backup "
                    + next.number()
                    + " at "
                    + made(next)
                    + " were not archived"));
  }

  /// Returns whether a restore has every commit up to a time.
  private static boolean lasts(CommitRestore end, Instant time, @Nullable BackupManifest next) {
    if (!made(end.after()).isBefore(time.truncatedTo(ChronoUnit.MILLIS))) {
      return true;
    }
    return next != null
        && made(next).isAfter(time)
        && next.sequence() == end.sequence()
        && !isOfReplica(next);
  }

  /// Replicas number their commits independently.
  private static boolean isOfReplica(BackupManifest manifest) {
    return manifest.lineage().source().id() == 0;
  }

  private static Instant made(BackupManifest manifest) {
    return Instant.ofEpochMilli(manifest.envelope().createdMillis());
  }

  /// Returns the histories that have, or may yet have, a commit. It must be the same in all.
  private static List<Branch> holders(Histories histories, List<Branch> branches, long sequence) {
    List<Branch> current = Histories.current(branches);
    List<Branch> holders =
        branches.stream()
            .filter(each -> current.contains(each) || each.end().sequence() >= sequence)
            .toList();
    if (holders.stream().map(each -> commit(each, sequence)).distinct().count() > 1) {
      var _ = histories.only(holders);
    }
    return holders;
  }

  private static Bookmark commit(Branch branch, long sequence) {
    History history = branch.end().lineage().source();
    return isOfReplica(branch.end())
        ? new Bookmark(0, branch.number())
        : history.bookmark(Math.max(0, sequence));
  }

  private Plan atCommit(List<Branch> branches, long sequence) throws IOException {
    List<CommitRestore> found = new ArrayList<>();
    for (Branch branch : branches) {
      addUpTo(branch.backups(), sequence, found);
    }
    CommitRestore last = found.stream().max(BY_COMMIT).orElse(null);
    if (last == null || (last.sequence() < sequence && !orEarlier)) {
      throw none(
          "of commit " + sequence + ", nor two with the log in between,",
          last == null ? "" : ", and " + EARLIER + " restores commit " + last.sequence());
    }
    return plan(last);
  }

  /// Adds the states up to a commit, and stops at the first that is exact.
  private void addUpTo(List<BackupManifest> backups, long sequence, List<CommitRestore> found)
      throws IOException {
    for (BackupManifest backup : backups) {
      if (backup.sequence() <= sequence) {
        BackupManifest log =
            backup.sequence() == sequence || skipsLog(backup) ? null : archiveOf(backup);
        found.add(
            log == null
                ? CommitRestore.of(backup)
                : new CommitRestore(backup, log, Math.min(sequence, log.sequence())));
        if (found.getLast().sequence() == sequence) {
          return;
        }
      }
    }
    CommitRestore between = CommitRestore.find(backups, sequence);
    if (between != null && !skipsLog(between.before())) {
      found.add(between);
    }
  }

  /// Returns the error for a time whose state the backups do not hold.
  FormatException inexact(Instant time, String reason) {
    return new FormatException(
        directory.path(),
        "the backups in "
            + directory.path()
            + " do not hold the state at "
            + time
            + ": "
            + reason
            + ". Nothing was restored; choose another time, or accept that earlier state with "
            + EARLIER);
  }

  private FormatException none(String what, String remedy) {
    return new FormatException(
        directory.path(),
        "there is no backup "
            + what
            + " in "
            + directory.path()
            + "; varve backups lists the available ones"
            + remedy);
  }
}
