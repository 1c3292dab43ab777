package dev.varve.sql.storage.row;

import dev.varve.kv.ByteSlice;
import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.type.SqlType;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tests fields of stored rows in place, so that a scan need not copy and decode the rows that its
/// filter would drop. It passes any row that it cannot judge, and the filter tests all rows again.
///
/// @threads one at a time
/// @lifetime one run of a scan
public final class RowSieve {
  /// A test that a null fails.
  ///
  /// @param column the position among the scan's columns
  /// @param text the wanted UTF-8 bytes, or null to accept the unboxed numbers from `low` to `high`
  public record Test(int column, byte @Nullable [] text, long low, long high) {
    /// Returns a test for equality with a text.
    public static Test ofText(int column, byte[] utf8) {
      return new Test(column, utf8, 0, 0);
    }

    /// Returns a test for a range of numbers, including its ends.
    public static Test ofRange(int column, long low, long high) {
      return new Test(column, null, low, high);
    }

    private boolean suits(Column stored) {
      return !stored.isVirtual()
          && (text == null
              ? stored.type().layout() == SqlType.Layout.LONG
              : stored.type().kind() == SqlType.Kind.TEXT);
    }

    private boolean accepts(byte[] bytes, int at) {
      if (bytes[at] == 0) {
        return false;
      }
      if (text == null) {
        long number = RowCodec.bits(bytes, at + 1, bytes[at] - 1);
        return number >= low && number <= high;
      }
      return RowCodec.isReference(bytes, at)
          || Arrays.equals(
              bytes, RowCodec.payload(bytes, at), RowCodec.skip(bytes, at), text, 0, text.length);
    }
  }

  private final List<Test> all;

  /// The tests that suit the table, in the order of their fields, and the slots of those.
  private Test[] tests = {};

  private int[] slots = {};
  private long rejected;

  /// Creates a sieve for the rows that pass all tests.
  public RowSieve(List<Test> tests) {
    all = tests;
  }

  /// Returns the number of rows that a sieve has rejected, or 0 without one.
  public static long rejectedBy(@Nullable RowSieve sieve) {
    return sieve == null ? 0 : sieve.rejected;
  }

  /// Prepares for the rows of a scan that reads these columns.
  void bind(Table table, int[] columns) {
    List<Column> stored = table.columns();
    tests =
        all.stream()
            .filter(test -> columns[test.column] >= 0)
            .filter(test -> test.suits(stored.get(columns[test.column])))
            .sorted(Comparator.comparingInt(test -> stored.get(columns[test.column]).slot()))
            .toArray(Test[]::new);
    slots = Arrays.stream(tests).mapToInt(t -> stored.get(columns[t.column]).slot()).toArray();
  }

  boolean passes(ByteSlice row) {
    byte[] bytes = row.array();
    int end = row.offset() + row.length();
    int at = RowCodec.firstField(bytes, row.offset());
    int slot = 0;
    for (int i = 0; i < tests.length; i++) {
      for (; slot < slots[i] && at < end; slot++) {
        at = RowCodec.skip(bytes, at);
      }
      // A row that ends before a field is older than its column, and has the column's default.
      if (at < end && !tests[i].accepts(bytes, at)) {
        rejected++;
        return false;
      }
    }
    return true;
  }
}
