package dev.varve.sql.function;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// The text of the table option `pins`, through which a dump keeps a table's pinned ranges. It
/// lists them as `first..last` in ticks, separated by spaces.
public final class PinsOption {
  private PinsOption() {}

  /// Returns the text of some ranges.
  public static String text(List<PinAccess.Range> ranges) {
    return ranges.stream()
        .map(range -> range.from() + ".." + range.to())
        .collect(Collectors.joining(" "));
  }

  /// Reads such a text, or `none`.
  public static List<PinAccess.Range> parse(String text) {
    List<PinAccess.Range> ranges = new ArrayList<>();
    for (String range : text.equals("none") ? new String[0] : text.split(" ", -1)) {
      String[] ends = range.split("\\.\\.", -1);
      try {
        if (ends.length != 2 || Long.parseLong(ends[0]) > Long.parseLong(ends[1])) {
          throw invalid(range);
        }
        ranges.add(new PinAccess.Range(Long.parseLong(ends[0]), Long.parseLong(ends[1])));
      } catch (NumberFormatException _) {
        throw invalid(range);
      }
    }
    return ranges;
  }

  private static SqlException invalid(String range) {
    return new SqlException(
            SqlState.INVALID_PARAMETER_VALUE,
            "pins must list ranges of integers as first..last, or be none; found "
                + Values.describe(range))
        .withHint("Call pin_range to pin a range of times.");
  }
}
