package dev.varve.server.stats;

import dev.varve.server.command.Texts;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The distribution of one command's evaluation times, in four buckets per power of two.
public final class Durations {
  private static final int SPLIT_BITS = 2;
  private static final int PER_DOUBLING = 1 << SPLIT_BITS;

  /// Durations are kept between about 128 nanoseconds and a minute.
  private static final int FIRST_BITS = 7;

  private static final int LAST_BITS = 36;

  /// The first bound of [#cumulative] is 2 to this power, in nanoseconds.
  private static final int MICROSECOND_BITS = 10;

  private final long[] counts = new long[(LAST_BITS - FIRST_BITS) * PER_DOUBLING];

  void add(long nanos) {
    long kept = Math.clamp(nanos, 1L << FIRST_BITS, (1L << LAST_BITS) - 1);
    int bits = Long.SIZE - 1 - Long.numberOfLeadingZeros(kept);
    counts[
        (bits - FIRST_BITS) * PER_DOUBLING + (int) (kept >> (bits - SPLIT_BITS)) % PER_DOUBLING]++;
  }

  public long count() {
    return Arrays.stream(counts).sum();
  }

  private static long upperBound(int bucket) {
    return (PER_DOUBLING + bucket % PER_DOUBLING + 1L)
        << (FIRST_BITS + bucket / PER_DOUBLING - SPLIT_BITS);
  }

  /// Returns the microseconds within which `percent` of the calls ended, rounded up to a bucket.
  public double percentile(double percent) {
    long left = (long) Math.ceil(count() * percent / 100);
    int bucket = 0;
    while (bucket < counts.length - 1 && left > counts[bucket]) {
      left -= counts[bucket++];
    }
    return upperBound(bucket) / 1000.0;
  }

  /// Returns a map from microseconds, in powers of two, to the number of calls within that time.
  public Reply cumulative() {
    List<Reply> items = new ArrayList<>();
    long total = 0;
    long reported = 0;
    for (int bucket = 0; bucket < counts.length; bucket++) {
      total += counts[bucket];
      long bound = upperBound(bucket);
      if (total > reported && Long.bitCount(bound) == 1 && bound >> MICROSECOND_BITS > 0) {
        items.addAll(Texts.items(bound / 1000, total));
        reported = total;
      }
    }
    return new Reply.MapOf(items);
  }
}
