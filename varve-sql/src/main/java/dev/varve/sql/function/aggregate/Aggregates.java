package dev.varve.sql.function.aggregate;

import static dev.varve.sql.function.ScalarFunction.Trait.ACCEPTS_NULL;
import static java.util.Objects.requireNonNull;

import dev.varve.sql.function.AggregateFunction;
import dev.varve.sql.function.AggregateFunction.Form;
import dev.varve.sql.function.AggregateFunction.Group;
import dev.varve.sql.function.AggregateFunction.Intrinsic;
import dev.varve.sql.function.AggregateFunction.State;
import dev.varve.sql.function.Builtins;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.Values;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Objects;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// The general aggregates and the window functions.
public final class Aggregates {
  private Aggregates() {}

  static void addTo(Builtins table) {
    table.add("count(any?) bigint", plain(Intrinsic.COUNT));
    table.add("sum(integer) bigint", plain(Intrinsic.SUM));
    table.add("avg(integer) numeric", plain(Intrinsic.AVG));
    for (String signature :
        List.of(
            "(bigint) numeric", "(numeric) numeric", "(double) double", "(interval) interval")) {
      table.add("sum" + signature, plain(Intrinsic.SUM));
      table.add("avg" + signature, plain(Intrinsic.AVG));
    }
    table.add("min(any) any", plain(Intrinsic.MIN));
    table.add("max(any) any", plain(Intrinsic.MAX));
    table.add("bool_and every(boolean) boolean", plain(Intrinsic.MIN));
    table.add("bool_or(boolean) boolean", plain(Intrinsic.MAX));
    table.add("any_value(any) any", combining((first, _) -> first));
    for (String type : List.of("integer", "smallint", "bigint")) {
      String signature = "(" + type + ") " + type;
      table.add("bit_and" + signature, combining((a, b) -> (Long) a & (Long) b));
      table.add("bit_or" + signature, combining((a, b) -> (Long) a | (Long) b));
      table.add("bit_xor" + signature, combining((a, b) -> (Long) a ^ (Long) b));
    }
    table.add(
        "string_agg group_concat(text, text?) text", AggregateFunction.folding(new Joining()));
    table.add("string_agg(bytea, bytea) bytea", AggregateFunction.of(Aggregates::joinBytes));
    addWindowFunctions(table);
  }

  /// Adds the aggregates that most applications never load.
  static void addAnalytic(Builtins table) {
    Statistics.addTo(table);
    OrderedSets.addTo(table);
    Endpoint.addTo(table);
    SketchFunctions.addTo(table);
  }

  private static void addWindowFunctions(Builtins table) {
    window(table, "row_number() bigint", Intrinsic.ROW_NUMBER);
    window(table, "rank() bigint", Intrinsic.RANK);
    window(table, "dense_rank() bigint", Intrinsic.DENSE_RANK);
    window(table, "percent_rank() double", Intrinsic.PERCENT_RANK);
    window(table, "cume_dist() double", Intrinsic.CUME_DIST);
    window(table, "ntile(integer) integer", Intrinsic.NTILE);
    window(table, "lag(any, bigint?, any?) any", Intrinsic.LAG);
    window(table, "lead(any, bigint?, any?) any", Intrinsic.LEAD);
    window(table, "first_value(any) any", Intrinsic.FIRST_VALUE);
    window(table, "last_value(any) any", Intrinsic.LAST_VALUE);
    window(table, "nth_value(any, bigint) any", Intrinsic.NTH_VALUE);
  }

  private static void window(Builtins table, String declaration, Intrinsic function) {
    table.add(declaration, new AggregateFunction(Form.WINDOW, function), ACCEPTS_NULL);
  }

  static AggregateFunction plain(Intrinsic function) {
    return new AggregateFunction(Form.PLAIN, function);
  }

  /// Returns the aggregate that applies an associative operator to all values.
  public static AggregateFunction combining(BinaryOperator<Object> operator) {
    return AggregateFunction.folding(() -> new Combination(operator));
  }

  static final class Combination implements State {
    private final BinaryOperator<Object> operator;
    private @Nullable Object value;

    Combination(BinaryOperator<Object> operator) {
      this.operator = operator;
    }

    @Override
    public void add(@Nullable Object[] row) {
      include(requireNonNull(row[0]));
    }

    @Override
    public void merge(State later) {
      include(requireNonNull(later.result()));
    }

    @Override
    public boolean isOrderFree() {
      return true;
    }

    private void include(Object next) {
      value = value == null ? next : operator.apply(value, next);
    }

    @Override
    public @Nullable Object result() {
      return value;
    }

    @Override
    public long bytes() {
      return 24 + Values.memoryBytes(value);
    }
  }

  /// `string_agg` of text.
  private record Joining() implements AggregateFunction.Fold {
    @Override
    public State start() {
      return new JoinedText();
    }

    @Override
    public boolean grows() {
      return true;
    }
  }

  /// Each value is stored after its separator, and the first separator is cut off.
  private static final class JoinedText implements State {
    private final StringBuilder text = new StringBuilder();
    private int start = -1;

    @Override
    public void add(@Nullable Object[] row) {
      String separator = row.length == 1 ? "," : Objects.toString(row[1], "");
      append(separator + row[0], separator.length());
    }

    @Override
    public void merge(State later) {
      append(((JoinedText) later).text, ((JoinedText) later).start);
    }

    private void append(CharSequence more, int separatorLength) {
      checkLength(text.length() + more.length());
      start = start < 0 ? separatorLength : start;
      text.append(more);
    }

    @Override
    public String result() {
      return text.substring(start);
    }

    @Override
    public long bytes() {
      return 64 + 3L * text.length();
    }
  }

  private static byte[] joinBytes(Group group) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    boolean first = true;
    for (@Nullable Object[] row : group) {
      if (!first && row[1] instanceof byte[] separator) {
        bytes.writeBytes(separator);
      }
      bytes.writeBytes((byte[]) requireNonNull(row[0]));
      checkLength(bytes.size());
      first = false;
    }
    return bytes.toByteArray();
  }

  private static void checkLength(int length) {
    if (length > SqlType.VALUE_BYTES_MAX) {
      throw new SqlException(
          SqlState.PROGRAM_LIMIT_EXCEEDED,
          "the result of string_agg exceeds " + SqlType.VALUE_BYTES_MAX + " characters");
    }
  }
}
