package dev.varve.sql.exec.eval;

import static java.util.Objects.requireNonNull;

import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TextCase;
import dev.varve.sql.type.time.CalendarUnit;
import dev.varve.sql.type.time.DateTimes;
import dev.varve.sql.type.time.Zone;
import java.util.Arrays;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The loop of `extract`, `date_part`, `date_trunc` and the cast to `date`. Most results depend
/// only on a time's local day, hour or minute, so the general function runs once for each of those.
final class TimeParts implements BatchCall.Loop {
  private static final int SLOTS = 1 << 12;
  private static final Set<String> DAY_FIELDS = Set.of("dow", "isodow", "doy", "isoyear");

  /// An offset in seconds has at most this many bits.
  private static final int OFFSET_BITS = 21;

  private final Environment environment;
  private final BatchCall.General general;
  private final boolean truncates;

  /// The unit and zone for which the results hold.
  private String unit = "";

  private Zone zone = Zone.UTC;

  /// A period and an offset for each slot, and its result as an integer or an unboxed time.
  private long[] keys = {};

  private long[] results = {};

  private TimeParts(Environment environment, BatchCall.General general, boolean truncates) {
    this.environment = environment;
    this.general = general;
    this.truncates = truncates;
  }

  static BatchCall.@Nullable Loop ofCall(
      Environment environment, String name, Evaluator[] args, BatchCall.General general) {
    boolean applies =
        (name.equals("extract") || name.equals("date_part") || name.equals("date_trunc"))
            && args.length == 2
            && args[0].invariant
            && args[0].type.kind() == SqlType.Kind.TEXT
            && args[1].type.isDateTime();
    return applies ? new TimeParts(environment, general, name.equals("date_trunc")) : null;
  }

  static BatchCall.@Nullable Loop ofCast(
      Environment environment, SqlType from, SqlType to, BatchCall.General general) {
    return from.isDateTime()
            && to.isDateTime()
            && (from.equals(SqlType.DATE) || to.equals(SqlType.DATE))
        ? new TimeParts(environment, general, true)
        : null;
  }

  @Override
  public boolean apply(ColumnVector[] args, int[] rows, int count, ColumnVector out) {
    ColumnVector times = args[args.length - 1];
    String name = args.length == 1 ? "day" : TextCase.lower((String) args[0].object(rows[0]));
    boolean dates = times.type.kind() == SqlType.Kind.DATE;
    if (!TimeLoops.areNear(times, rows, count)) {
      return false;
    }
    if (name.equals("epoch") && !truncates && !dates) {
      return epochs(times, rows, count, out);
    }
    CalendarUnit known = DAY_FIELDS.contains(name) ? CalendarUnit.DAY : CalendarUnit.named(name);
    if (known == null || known.compareTo(CalendarUnit.MINUTE) < 0) {
      return false;
    }
    prepare(name, count);
    if (out.layout == SqlType.Layout.OBJECT) {
      var _ = out.unbox(0);
    }
    long width = dates ? 1 : known.micros() == 0 ? DateTimes.MICROS_PER_DAY : known.micros();
    fill(args, rows, count, width, !truncates && !dates && known.micros() != 0, out);
    return true;
  }

  private void prepare(String name, int count) {
    int slots = Math.min(SLOTS, 16 * Integer.highestOneBit(count));
    if (keys.length < slots) {
      environment.charge(16L * (slots - keys.length));
      keys = new long[slots];
      results = new long[slots];
      unit = "";
    }
    if (!name.equals(unit) || !zone.equals(environment.functions().zone())) {
      unit = name;
      zone = environment.functions().zone();
      Arrays.fill(keys, Long.MIN_VALUE);
    }
  }

  /// @param daily whether the results repeat each day
  private void fill(
      ColumnVector[] args, int[] rows, int count, long width, boolean daily, ColumnVector out) {
    ColumnVector times = args[args.length - 1];
    boolean zoned = times.type.kind() == SqlType.Kind.TIMESTAMPTZ;
    long period = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      int offset = zoned ? zone.offsetAt(Math.floorDiv(times.longs[row], 1_000_000)) : 0;
      long local = times.longs[row] + 1_000_000L * offset;
      local = daily ? Math.floorMod(local, DateTimes.MICROS_PER_DAY) : local;
      if (Long.compareUnsigned(local - period * width, width) >= 0) {
        period = Math.floorDiv(local, width);
      }
      long key = (period << OFFSET_BITS) + (daily ? 0 : offset);
      int slot = (int) period & (keys.length - 1);
      if (keys[slot] != key) {
        results[slot] = compute(args, row, out.type);
        keys[slot] = key;
      }
      if (out.layout == SqlType.Layout.DOUBLE) {
        out.doubles[row] = (double) results[slot];
      } else {
        out.longs[row] = results[slot];
      }
    }
  }

  private long compute(ColumnVector[] args, int row, SqlType type) {
    @Nullable Object[] values = new Object[args.length];
    for (int i = 0; i < values.length; i++) {
      values[i] = args[i].get(row);
    }
    Object result = requireNonNull(general.apply(values));
    return result instanceof Number whole ? whole.longValue() : type.toLong(result);
  }

  private static boolean epochs(ColumnVector times, int[] rows, int count, ColumnVector out) {
    long[] digits = out.layout == SqlType.Layout.OBJECT ? out.unbox(6) : null;
    for (int i = 0; i < count; i++) {
      long micros = times.longs[rows[i]];
      if (digits != null) {
        digits[rows[i]] = micros;
      } else {
        out.doubles[rows[i]] = micros / 1e6;
      }
    }
    return true;
  }
}
