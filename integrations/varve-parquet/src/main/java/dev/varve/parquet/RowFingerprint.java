package dev.varve.parquet;

import dev.varve.sql.load.Fingerprint;
import java.nio.ByteBuffer;
import org.apache.parquet.example.data.Group;
import org.apache.parquet.io.api.Binary;
import org.apache.parquet.schema.Type;

/// Hashes the physical values of a row, so that a retry recognizes it.
final class RowFingerprint {
  private final Fingerprint hash = new Fingerprint();

  private RowFingerprint() {}

  static long of(Group row) {
    RowFingerprint fingerprint = new RowFingerprint();
    fingerprint.addGroup(row);
    return fingerprint.hash.value();
  }

  private void addGroup(Group group) {
    for (int field = 0; field < group.getType().getFieldCount(); field++) {
      int count = group.getFieldRepetitionCount(field);
      hash.add(count);
      for (int index = 0; index < count; index++) {
        addValue(group, field, index);
      }
    }
  }

  private void addValue(Group group, int field, int index) {
    Type type = group.getType().getType(field);
    if (!type.isPrimitive()) {
      addGroup(group.getGroup(field, index));
      return;
    }
    switch (type.asPrimitiveType().getPrimitiveTypeName()) {
      case BOOLEAN -> hash.add(group.getBoolean(field, index) ? 1 : 0);
      case INT32 -> hash.add(group.getInteger(field, index));
      case INT64 -> hash.add(group.getLong(field, index));
      case FLOAT -> hash.add(Float.floatToIntBits(group.getFloat(field, index)));
      case DOUBLE -> hash.add(Double.doubleToLongBits(group.getDouble(field, index)));
      case INT96 -> addBytes(group.getInt96(field, index));
      case BINARY, FIXED_LEN_BYTE_ARRAY -> addBytes(group.getBinary(field, index));
    }
  }

  private void addBytes(Binary value) {
    ByteBuffer bytes = value.toByteBuffer();
    hash.add(bytes.remaining());
    for (int i = bytes.position(); i < bytes.limit(); i++) {
      hash.add(bytes.get(i));
    }
  }
}
