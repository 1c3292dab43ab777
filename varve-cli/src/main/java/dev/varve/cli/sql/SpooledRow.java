package dev.varve.cli.sql;

import dev.varve.cli.input.InputRecord;
import dev.varve.sql.load.Fingerprint;
import dev.varve.sql.type.ValueCodec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record as it is kept for the second pass, since a pipe can be read only once.
///
/// @param position the number of records before it, malformed ones included
record SpooledRow(long line, long position, List<Field> fields) {
  private static final List<InputRecord.Kind> KINDS = List.of(InputRecord.Kind.values());

  record Field(int column, InputRecord.Kind kind, @Nullable String text) {}

  void write(DataOutput out) throws IOException {
    out.writeLong(line);
    out.writeLong(position);
    out.writeInt(fields.size());
    for (Field field : fields) {
      out.writeShort(field.column());
      out.writeByte(KINDS.indexOf(field.kind()));
      ValueCodec.write(out, field.text());
    }
  }

  static SpooledRow read(DataInput in) throws IOException {
    SpooledRow row = new SpooledRow(in.readLong(), in.readLong(), new ArrayList<>());
    for (int count = in.readInt(); count > 0; count--) {
      row.fields.add(
          new Field(in.readShort(), KINDS.get(in.readByte()), (String) ValueCodec.read(in)));
    }
    return row;
  }

  /// Ignores quotes and white space, which the options of a retry may treat differently.
  long fingerprint() {
    Fingerprint hash = new Fingerprint();
    for (Field field : fields) {
      String text = field.text();
      for (int i = 0; text != null && i < text.length(); i++) {
        char c = text.charAt(i);
        if (c > ' ' && c != '"') {
          hash.add(c);
        }
      }
      hash.add(-1);
    }
    return hash.value();
  }
}
