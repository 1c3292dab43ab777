package dev.varve.server.command;

import dev.varve.server.reply.Reply;
import java.util.function.Predicate;

/// A reply that is produced piece by piece, from data that does not change meanwhile.
///
/// @param count the number of items; for a map, twice the number of pairs
public record Listing(Shape shape, long count, Source source) {
  /// The type of the reply.
  public enum Shape {
    ARRAY,
    SET,
    MAP,
    /// Bytes without a header, which end when the source produces nothing.
    BYTES
  }

  /// Produces the items. Several may come as one [Reply.Sequence].
  @FunctionalInterface
  public interface Source {
    /// Continues after the last item produced, until `sink` returns false or the items end.
    void drainTo(Predicate<Reply> sink);
  }
}
