package dev.varve.cluster.site;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

/// One shard's part of the site's state. It is written in the same entry as the data it describes.
///
/// @param token orders the driver's requests, so that a delayed one has no effect
/// @param frozen whether the shard rejects writes of its own site
/// @param at the end of what is staged
/// @param head the number of the next staged chunk to apply; numbers are never reused
/// @param seal the number after the last chunk of the cut being applied
/// @param tail the number for the next chunk to stage
/// @param loading whether the data is a partly applied copy
record Marker(
    long token, boolean frozen, Position at, long head, long seal, long tail, boolean loading) {
  static final Marker INITIAL = new Marker(0, false, Position.NONE, 0, 0, 0, false);

  /// Returns whether other shards may already show a cut that this one has not applied.
  boolean sealed() {
    return head < seal;
  }

  /// A place in the stream of another site's shard.
  ///
  /// @param source the id of that site, or 0 if the shard holds its own data
  /// @param index the last log entry received
  /// @param copying whether a full copy is in progress
  /// @param keyspace where the copy continues
  /// @param after the last key copied there, in Base64
  /// @param floor the copy is consistent once the log is applied up to this index
  /// @param copiedBytes the size of the copy so far
  /// @param digest a checksum of the last log entries, which tells the source from a copy of it;
  ///   null if it is unknown
  record Position(
      long source,
      long index,
      boolean copying,
      String keyspace,
      String after,
      long floor,
      long copiedBytes,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long digest) {
    static final Position NONE = of(0, 0);

    static Position of(long source, long index) {
      return new Position(source, index, false, "", "", 0, 0, null);
    }

    Position withIndex(long changed) {
      return new Position(source, changed, copying, keyspace, after, floor, copiedBytes, null);
    }

    Position withDigest(@Nullable Long value) {
      return new Position(source, index, copying, keyspace, after, floor, copiedBytes, value);
    }

    /// Returns whether further log entries up to `cut` can lead to exactly that cut.
    boolean canReach(long cut) {
      return !copying && floor <= cut && index <= cut;
    }
  }
}
