package dev.varve.kv;

import java.util.List;

/// A commit delivered by a [ChangeFeed], without the changes that the feed filters out.
///
/// @param sequence its sequence number
/// @param changes its changes in order; the last change of a key wins
public record Commit(long sequence, List<Change> changes) {
  public Commit {
    changes = List.copyOf(changes);
  }
}
