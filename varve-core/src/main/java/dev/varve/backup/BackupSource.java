package dev.varve.backup;

import dev.varve.format.StoreId;
import dev.varve.kv.DirectoryPlace;
import dev.varve.kv.History;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A store as it presents itself to a backup directory.
///
/// @param lastSequence a commit that `history` covers
/// @param place distinguishes the store from a plain copy, or null if it is unknown
public record BackupSource(
    StoreId id, History history, long lastSequence, @Nullable DirectoryPlace place) {
  /// Returns the source of a replica. Replicas number their commits independently, so they present
  /// no epochs.
  ///
  /// @param group the name of the replicas' group, or empty if it has none
  public static BackupSource replica(StoreId id, String group) {
    return new BackupSource(
        id,
        new History(0, 0, 0, Instant.EPOCH, List.of(), null),
        Long.MAX_VALUE,
        group.isEmpty() ? null : DirectoryPlace.named(group));
  }

  /// Returns whether the store has every commit of a backup or an archive, and has not been
  /// restored or copied since.
  boolean continues(BackupManifest end) {
    History known = end.lineage().source();
    DirectoryPlace before = end.lineage().place();
    return end.envelope().store().equals(id)
        && (place == null || before == null || place.matches(before))
        && known.id() == history.id()
        && history.includes(known.bookmark(end.sequence()), lastSequence);
  }

  /// Starts a history.
  ///
  /// @param others the ends of the other histories, newest first
  Lineage fork(long number, List<BackupManifest> others, Instant now) {
    if (others.isEmpty()) {
      return new Lineage(number, 0, 0, history.began(), history);
    }
    for (BackupManifest other : others) {
      if (history.id() != 0 && other.lineage().source().id() == history.id()) {
        return copyOf(other, number);
      }
    }
    long parent =
        others.stream()
            .map(BackupManifest::lineage)
            .filter(other -> other.source().id() == history.parent())
            .mapToLong(Lineage::number)
            .findFirst()
            .orElse(0);
    return new Lineage(
        number, parent, history.forkedAfter(), history.id() == 0 ? now : history.began(), history);
  }

  /// One store is a plain copy of the other. They parted before the first epoch that the other
  /// lacks, or else within the last.
  private Lineage copyOf(BackupManifest other, long number) {
    List<History.Epoch> known = other.lineage().source().epochs();
    History.Epoch own =
        history.epochs().stream()
            .filter(epoch -> !known.contains(epoch))
            .findFirst()
            .orElse(history.epochs().getLast());
    long shared =
        known.stream()
            .filter(epoch -> !history.epochs().contains(epoch))
            .mapToLong(History.Epoch::after)
            .reduce(known.contains(own) ? lastSequence : own.after(), Math::min);
    return new Lineage(number, other.lineage().number(), shared, own.began(), history);
  }
}
