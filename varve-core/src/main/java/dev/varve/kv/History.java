package dev.varve.kv;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The origin of a store's commits. A restore or a checkpoint starts a new history. A plain copy of
/// a directory keeps the id of its original, but their later epochs differ.
///
/// @param parent the id of the history that this one was forked from, or 0
/// @param forkedAfter the last commit shared with the parent
/// @param began the time of the fork, or [Instant#EPOCH] for an original store
/// @param epochs the latest [#EPOCHS_MAX] epochs, oldest first, including those of the parent
/// @param openFork null for an original store, and after [Store#confirmFork]
public record History(
    long id,
    long parent,
    long forkedAfter,
    Instant began,
    List<Epoch> epochs,
    @Nullable OpenFork openFork) {
  /// The number of epochs that a store remembers.
  public static final int EPOCHS_MAX = 200;

  /// The commits between opening a store and closing it.
  ///
  /// @param id a random number
  /// @param after the last commit before them
  public record Epoch(long id, long after, Instant began) {}

  /// A fork that consumers of the change feed may not have noticed.
  ///
  /// @param after the last commit that all histories share since the last confirmed fork
  /// @param consumers hashes of the names of the consumers that are known to follow this history
  public record OpenFork(long after, List<Long> consumers) {
    public OpenFork {
      consumers = List.copyOf(consumers);
    }
  }

  public History {
    epochs = List.copyOf(epochs);
  }

  /// Returns a copy with the given [#openFork].
  public History withOpenFork(@Nullable OpenFork value) {
    return new History(id, parent, forkedAfter, began, epochs, value);
  }

  /// Returns the bookmark of a commit that the store had when it returned this history.
  public Bookmark bookmark(long sequence) {
    for (Epoch epoch : epochs.reversed()) {
      if (epoch.after < sequence) {
        return new Bookmark(sequence, epoch.id);
      }
    }
    return new Bookmark(sequence, 0);
  }

  /// Returns whether a bookmark names a commit of this history. One from before all remembered
  /// epochs is accepted.
  ///
  /// @param lastSequence the store's last commit
  public boolean includes(Bookmark bookmark, long lastSequence) {
    long own = bookmark(bookmark.sequence()).epoch();
    return bookmark.sequence() <= lastSequence && (own == 0 || own == bookmark.epoch());
  }
}
