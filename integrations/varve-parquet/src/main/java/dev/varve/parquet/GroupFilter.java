package dev.varve.parquet;

import dev.varve.sql.load.ExactValues;
import dev.varve.sql.table.FileFormat;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.Zone;
import org.apache.parquet.column.statistics.Statistics;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.example.data.simple.SimpleGroup;
import org.apache.parquet.hadoop.metadata.BlockMetaData;
import org.apache.parquet.hadoop.metadata.ColumnChunkMetaData;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.MessageType;
import org.apache.parquet.schema.PrimitiveType.PrimitiveTypeName;
import org.apache.parquet.schema.Type;
import org.jspecify.annotations.Nullable;

/// Decides from a column's statistics whether a row group can have a row that passes a hint.
record GroupFilter(Type field, SqlType type, FileFormat.Hint hint) {
  /// Returns whether the file orders a field's values as SQL orders those of a type.
  static boolean applies(Type field, SqlType type) {
    if (!field.isPrimitive()
        || field.isRepetition(Type.Repetition.REPEATED)
        || field.asPrimitiveType().getPrimitiveTypeName() == PrimitiveTypeName.INT96) {
      return false;
    }
    SqlType own = Scalars.of(field.asPrimitiveType()).type();
    return (own.kind() == type.kind() || (own.isInteger() && type.isInteger()))
        && (type.isNumeric()
            || type.isDateTime()
            || type.isSame(SqlType.TEXT)
            || type.isSame(SqlType.BOOLEAN));
  }

  boolean mayMatch(BlockMetaData block) {
    for (ColumnChunkMetaData chunk : block.getColumns()) {
      Statistics<?> known = chunk.getStatistics();
      if (chunk.getPath().toArray()[0].equals(field.getName()) && known != null) {
        if (hint.test() == FileFormat.Test.IS_NULL) {
          return !known.isNumNullsSet() || known.getNumNulls() > 0;
        }
        if (!known.hasNonNullValue()) {
          return !known.isNumNullsSet() || known.getNumNulls() < block.getRowCount();
        }
        // Writers leave NaN out of the maximum, but SQL orders it above every number.
        return hint.mayHoldBetween(
            decode(known.genericGetMin()), type.isFloat() ? null : decode(known.genericGetMax()));
      }
    }
    return true;
  }

  /// Returns null for a bound that is no valid value, as a shortened text can be.
  private @Nullable Object decode(Object raw) {
    Group row = new SimpleGroup(new MessageType("bound", field));
    switch (raw) {
      case Integer value -> row.add(0, value);
      case Long value -> row.add(0, value);
      case Float value -> row.add(0, value);
      case Double value -> row.add(0, value);
      case Boolean value -> row.add(0, value);
      default -> row.add(0, (Binary) raw);
    }
    try {
      return ColumnReader.checked(field, field.getName(), type, new ExactValues(Zone.UTC, true))
          .read(row, 0);
    } catch (SqlException _) {
      return null;
    }
  }
}
