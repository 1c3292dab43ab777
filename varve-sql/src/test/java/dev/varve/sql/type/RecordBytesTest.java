package dev.varve.sql.type;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RecordBytesTest {
  /// A routine creates the type of its result while it runs, so no plan keeps that type alive.
  @Test
  void a_spilled_record_outlives_its_type() {
    byte[] bytes = RowType.RECORD.definition().toBytes(nestedRow());
    System.gc();
    Object row = ValueCodec.fromBytes(RowType.RECORD, bytes, 0, bytes.length);
    assertEquals("(7,\"{(a)}\")", Values.toText(row));
  }

  private static RowValue nestedRow() {
    RowType inner = RowType.anonymous(List.of("t"), List.of(SqlType.TEXT));
    ArrayValue rows = ArrayValue.of(inner.type(), List.of(new RowValue(inner, new Object[] {"a"})));
    RowType outer = RowType.anonymous(List.of("n", "rows"), List.of(SqlType.INTEGER, rows.type()));
    return new RowValue(outer, new Object[] {7L, rows});
  }
}
