package dev.varve.sql.storage.statistics;

import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import dev.varve.sql.type.time.DateTimes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// The distribution of a column's values, estimated from a sample.
///
/// @param distinct the number of values other than null, or if negative, its ratio to the rows
/// @param common the most common values, in descending order of frequency
/// @param frequencies the share of rows that has each of those values
/// @param histogram bounds that divide the other values into groups of equal size, or none
/// @param correlation between the order of the values and that of the rows, from -1 to 1
public record ColumnStatistics(
    SqlType type,
    double nullShare,
    int width,
    double distinct,
    List<Object> common,
    List<Double> frequencies,
    List<Object> histogram,
    double correlation) {
  /// A longer text is counted as a value of its own, and not kept.
  static final int WIDTH_MAX = 256;

  /// A sampled value.
  ///
  /// @param run the number of its run of adjacent rows
  /// @param position its place in the sample
  record Sampled(Object value, int run, int position) {}

  /// The rows of a sample that have one value.
  private record Tally(Object value, int start, int count, int runs) {}

  /// Summarizes a sample.
  ///
  /// @param wide the number of further values, which were too long to keep
  /// @param bytes the size of all values
  /// @param sampled the number of rows in the sample
  /// @param rows the number of rows in the table
  /// @param detail the most common values and histogram groups to keep
  static ColumnStatistics of(
      SqlType type,
      List<Sampled> values,
      int wide,
      long bytes,
      int sampled,
      long rows,
      int detail) {
    values.sort((a, b) -> Values.compare(a.value, b.value));
    List<Tally> tallies = tally(values);
    double share = Math.min(1, (double) sampled / rows);
    double distinct = Math.min(distinct(tallies, wide, share), (values.size() + wide) / share);
    // A value is kept if the sample seems to have all values, or if it is clearly above average.
    boolean complete = tallies.size() <= detail && distinct < tallies.size() + 0.5;
    double average = (values.size() + wide) / Math.max(1, distinct);
    List<Tally> common =
        tallies.stream()
            .filter(
                t ->
                    t.count > 1
                        && (complete
                            || (t.runs > 2 && t.count > 1.25 * average + 2 * Math.sqrt(average))))
            .sorted(Comparator.comparingInt(Tally::count).reversed())
            .limit(detail)
            .toList();
    Set<Integer> starts = common.stream().map(Tally::start).collect(Collectors.toSet());
    List<Object> others = new ArrayList<>();
    for (Tally tally : tallies) {
      others.addAll(
          Collections.nCopies(starts.contains(tally.start) ? 0 : tally.count, tally.value));
    }
    int groups = Math.min(detail, tallies.size() - common.size() - 1);
    int present = values.size() + wide;
    return new ColumnStatistics(
        type,
        1 - (double) present / sampled,
        present == 0 ? 0 : (int) (bytes / present),
        distinct > 0.1 * (double) rows
            ? -Math.min(1, distinct / (double) rows)
            : Math.rint(distinct),
        common.stream().map(Tally::value).toList(),
        common.stream().map(t -> (double) t.count / sampled).toList(),
        IntStream.rangeClosed(0, groups < 1 ? -1 : groups)
            .mapToObj(i -> others.get((int) ((others.size() - 1L) * i / groups)))
            .toList(),
        correlation(values));
  }

  private static List<Tally> tally(List<Sampled> sorted) {
    List<Tally> tallies = new ArrayList<>();
    for (int start = 0, end; start < sorted.size(); start = end) {
      Object value = sorted.get(start).value;
      int runs = 1;
      for (end = start + 1;
          end < sorted.size() && Values.compare(sorted.get(end).value, value) == 0;
          end++) {
        runs += sorted.get(end).run == sorted.get(end - 1).run ? 0 : 1;
      }
      tallies.add(new Tally(value, start, end - start, runs));
    }
    return tallies;
  }

  /// The estimator of Haas and Stokes. A value counts once in each run, because repeats among
  /// adjacent rows say nothing about the rest of the table.
  private static double distinct(List<Tally> tallies, int wide, double share) {
    double seen = tallies.size() + wide;
    double once = (double) (wide + tallies.stream().filter(t -> t.runs == 1).count());
    double all = wide + tallies.stream().mapToInt(Tally::runs).sum();
    return all == 0 ? 0 : seen / (1 - (1 - share) * once / all);
  }

  private static double correlation(List<Sampled> sorted) {
    double n = sorted.size();
    double products = 0;
    for (int rank = 0; rank < sorted.size(); rank++) {
      products += (double) rank * sorted.get(rank).position;
    }
    double mean = (n - 1) / 2;
    return n < 2 ? 0 : (products / n - mean * mean) / ((n * n - 1) / 12);
  }

  /// Returns the number of values other than null in a table of this size.
  public double distinctIn(long rows) {
    return Math.max(1, distinct < 0 ? -distinct * (double) rows : distinct);
  }

  private double otherShare() {
    double share = 1 - nullShare;
    for (int i = 0; i < frequencies.size(); i++) {
      share -= frequencies.get(i);
    }
    return Math.max(0, share);
  }

  /// Estimates the share of rows that have a value.
  public double shareOf(Object value, long rows) {
    for (int i = 0; i < common.size(); i++) {
      if ((common.get(i) instanceof String text && value instanceof String)
          ? text.equals(value)
          : Values.compare(common.get(i), value) == 0) {
        return frequencies.get(i);
      }
    }
    return otherShare() / Math.max(1, distinctIn(rows) - common.size());
  }

  /// Estimates the share of rows below a value, or at most equal to it.
  public double shareBelow(Object value, boolean inclusive) {
    double share = 0;
    for (int i = 0; i < common.size(); i++) {
      int order = Values.compare(common.get(i), value);
      share += order < 0 || (order == 0 && inclusive) ? frequencies.get(i) : 0;
    }
    return share + otherShare() * (histogram.isEmpty() ? 0.5 : position(value));
  }

  private double position(Object value) {
    int below = 0;
    for (int end = histogram.size(); below < end; ) {
      int middle = (below + end) >>> 1;
      if (Values.compare(histogram.get(middle), value) < 0) {
        below = middle + 1;
      } else {
        end = middle;
      }
    }
    if (below == 0 || below == histogram.size()) {
      return below == 0 ? 0 : 1;
    }
    double low = number(histogram.get(below - 1));
    double within = (number(value) - low) / (number(histogram.get(below)) - low);
    return (below - 1 + (within >= 0 && within <= 1 ? within : 0.5)) / (histogram.size() - 1);
  }

  private static double number(Object value) {
    if (value instanceof Number number) {
      return number.doubleValue();
    }
    return Values.typeOf(value).isDateTime() ? (double) DateTimes.micros(value) : Double.NaN;
  }
}
