package dev.varve.server.datatype;

import java.util.Arrays;
import java.util.Comparator;

/// A member of a sorted set and its score.
public record Scored(byte[] member, double score) {
  /// The order of a sorted set.
  public static final Comparator<Scored> ORDER =
      Comparator.<Scored>comparingDouble(each -> each.score + 0.0)
          .thenComparing(Scored::member, Arrays::compareUnsigned);
}
