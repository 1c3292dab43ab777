package dev.varve.kv;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Options of a [ChangeFeed].
///
/// @param after the feed starts after this commit; 0 for all commits, [#NOW] for future ones
/// @param consumer the name to register, or null. A registered consumer resumes at its stored
///   position and ignores `after`
/// @param keyspaces the keyspaces to include; empty for all
/// @param seen the last commit that the consumer has seen, which the store must have; or null
public record FeedOptions(
    long after, @Nullable String consumer, Set<String> keyspaces, @Nullable Bookmark seen) {
  /// Stands for the last commit.
  public static final long NOW = -1;

  public FeedOptions {
    if (after < NOW) {
      throw new UsageException("a feed must start after commit 0 or a later one, not " + after);
    }
    if (consumer != null && (consumer.isEmpty() || consumer.length() > Limits.NAME_BYTES_MAX)) {
      throw new LimitException(
          "a consumer's name must have 1 to " + Limits.NAME_BYTES_MAX + " characters");
    }
    if (seen != null && seen.sequence() != after) {
      throw new UsageException(
          "a feed cannot start both after commit " + after + " and after " + seen);
    }
    keyspaces = Set.copyOf(keyspaces);
  }

  /// Selects all commits after the given one, which must belong to the store's history.
  public static FeedOptions after(Bookmark seen) {
    return new FeedOptions(seen.sequence(), null, Set.of(), seen);
  }

  /// Selects all commits after the given one.
  public static FeedOptions after(long sequence) {
    return new FeedOptions(sequence, null, Set.of(), null);
  }

  /// All commits from now on.
  public static FeedOptions fromNow() {
    return after(NOW);
  }

  /// Returns a copy for a registered consumer.
  public FeedOptions withConsumer(String name) {
    return new FeedOptions(after, name, keyspaces, seen);
  }

  /// Returns a copy limited to these keyspaces.
  public FeedOptions withKeyspaces(String... names) {
    return new FeedOptions(after, consumer, Set.of(names), seen);
  }
}
