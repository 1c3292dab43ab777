package dev.varve.backup;

import dev.varve.kv.BackupHistory;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Groups the backups of a directory by history, and decides which history a store continues and
/// which one a restore means.
final class Histories {
  /// The readable backups of one history, newest first.
  ///
  /// @param end the newest one, or its archive
  /// @param retired whether a user has declared that another history replaces it
  record Branch(List<BackupManifest> backups, BackupManifest end, boolean retired) {
    long number() {
      return end.lineage().number();
    }

    /// Returns whether its store can have existed at a time.
    boolean hadBegunAt(Instant time) {
      return !end.lineage().began().isAfter(time)
          || backups.stream().anyMatch(backup -> !backup.info().made().isAfter(time));
    }
  }

  /// The end of the history that a store continues, or null, and the ends of those with newer
  /// backups.
  record Place(@Nullable BackupManifest own, List<BackupManifest> others) {}

  private final BackupDirectory directory;
  private final Map<Long, Branch> branches = new TreeMap<>();
  private final NavigableMap<Long, CorruptionException> corrupt = new TreeMap<>();

  Histories(BackupDirectory directory, BackupDirectory.Content content) throws IOException {
    this.directory = directory;
    for (long number : content.backups().descendingSet()) {
      try {
        BackupManifest backup = directory.read(number);
        Branch branch = branches.get(backup.lineage().number());
        if (branch == null) {
          branch =
              new Branch(
                  new ArrayList<>(), end(directory, number), content.retired().contains(number));
          branches.put(backup.lineage().number(), branch);
        }
        branch.backups.add(backup);
      } catch (CorruptionException e) {
        corrupt.put(number, e);
      }
    }
  }

  private static BackupManifest end(BackupDirectory directory, long number) throws IOException {
    try {
      BackupManifest archive = directory.readArchive(number);
      if (archive != null) {
        return archive;
      }
    } catch (CorruptionException _) {
      // A restore that needs the archive reports this.
    }
    return directory.read(number);
  }

  /// Finds a store's history, and reads no manifest that is older than its end.
  static Place locate(
      BackupDirectory directory, BackupDirectory.Content content, BackupSource source)
      throws IOException {
    Set<Long> seen = new HashSet<>();
    List<BackupManifest> others = new ArrayList<>();
    for (long number : content.backups().descendingSet()) {
      try {
        BackupManifest end = end(directory, number);
        if (seen.add(end.lineage().number())) {
          if (source.continues(end)) {
            return new Place(end, others);
          }
          others.add(end);
        }
      } catch (CorruptionException _) {
        // A full backup must be possible regardless, and a check of the directory reports this.
      }
    }
    return new Place(null, others);
  }

  List<Branch> all() {
    return List.copyOf(branches.values());
  }

  Branch named(long number) {
    Branch branch = branches.get(number);
    if (branch == null) {
      throw new UsageException(
          directory.path()
              + " has no history "
              + number
              + "; its histories are "
              + branches.keySet());
    }
    return branch;
  }

  /// Returns those that are not retired, unless all are.
  static List<Branch> current(List<Branch> among) {
    List<Branch> active = among.stream().filter(each -> !each.retired).toList();
    return active.isEmpty() ? among : active;
  }

  /// Throws if a backup with a greater number is corrupt, since it could belong to any history.
  void requireReadableAfter(long number) {
    if (corrupt.higherKey(number) != null) {
      throw corrupt.lastEntry().getValue();
    }
  }

  /// Throws unless there is just one candidate for a restore.
  Branch only(List<Branch> candidates) {
    if (candidates.size() > 1) {
      throw new UsageException(
          "this restore could mean several histories in "
              + directory.path()
              + ": "
              + candidates.stream()
                  .map(each -> describe(each).summary())
                  .collect(Collectors.joining("; "))
              + ". Nothing was restored; choose one with --history N, or with the history argument"
              + " of Backups.restore. To settle it for good, remove a drill's history with varve"
              + " prune --drop-history N, or after a recovery retire the old one with varve backups"
              + " --retire N");
    }
    return candidates.getFirst();
  }

  BackupHistory describe(Branch branch) {
    Lineage lineage = branch.end.lineage();
    return new BackupHistory(
        lineage.number(),
        lineage.parent(),
        lineage.forkedAfter(),
        branch.backups.reversed().stream().map(BackupManifest::number).toList(),
        branch.end.info(),
        branch.retired);
  }

  /// Returns the history whose pruning decides on the backups of this one: itself, or for a retired
  /// one the oldest current history, which no later drill can be.
  Branch owner(Branch branch) {
    Branch oldest = current(all()).getFirst();
    return branch.retired && !oldest.retired ? oldest : branch;
  }

  /// Returns whether a backup is among the last few of its history. Those of a retired history
  /// count as older than all of its owner's.
  boolean isAmongLast(BackupManifest backup, int count) {
    Branch branch = named(backup.lineage().number());
    Branch owner = owner(branch);
    long later = branch.backups.stream().filter(each -> each.number() > backup.number()).count();
    return later + (owner.number() == branch.number() ? 0 : owner.backups.size()) < count;
  }
}
