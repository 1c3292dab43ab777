package dev.varve.sql.table;

import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.row.RowAddresses;
import dev.varve.sql.type.ArrayValue;
import dev.varve.sql.type.ColumnVector;
import dev.varve.sql.type.TidType;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The rows whose `ctid` is one of the operands, or an element of one.
public record AddressLookup(Table table) implements RowSource {
  @Override
  public Rows open(Request request) {
    Set<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    Stream.of(request.operands())
        .flatMap(
            each -> each instanceof ArrayValue array ? array.elements().stream() : Stream.of(each))
        .map(each -> each instanceof TidType.Tid address ? RowAddresses.key(table, address) : null)
        .filter(Objects::nonNull)
        .forEach(keys::add);
    Iterator<byte[]> rest = keys.iterator();
    return new Rows() {
      @Override
      public int read(ColumnVector[] into, int max) {
        int count = 0;
        for (long bytes = 0; count < max && bytes < TARGET_BYTES && rest.hasNext(); ) {
          @Nullable Object[] row =
              request.statement().reads().get(table, rest.next(), request.columns());
          bytes += row == null ? 0 : CursorRows.store(row, into, count++);
        }
        return count;
      }
    };
  }
}
