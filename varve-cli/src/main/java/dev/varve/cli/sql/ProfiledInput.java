package dev.varve.cli.sql;

import dev.varve.cli.input.InputRecord;
import dev.varve.cli.input.RecordReader;
import dev.varve.kv.UsageException;
import dev.varve.sql.load.TableLoader;
import dev.varve.sql.type.ValueCodec;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The columns of an input. It also encodes the records for a second pass, since a pipe can be read
/// only once.
final class ProfiledInput {
  private static final List<InputRecord.Kind> KINDS = List.of(InputRecord.Kind.values());

  final List<ColumnProfile> columns = new ArrayList<>();
  private final Map<String, Integer> positions = new LinkedHashMap<>();
  private final TableLoader loader;
  private final Set<Notation> notations;
  private boolean json;

  record Field(int column, InputRecord.Kind kind, @Nullable String text) {}

  ProfiledInput(TableLoader loader, Set<Notation> notations) {
    this.loader = loader;
    this.notations = notations;
  }

  int position(String heading) {
    return positions.computeIfAbsent(heading, this::add);
  }

  private int add(String heading) {
    String name = loader.addColumn(heading, false);
    columns.add(new ColumnProfile(name, loader.existingType(name), notations));
    return columns.size() - 1;
  }

  /// Returns the SQL name for a column that the user named.
  String columnName(String heading) {
    int position = RecordReader.indexOf(List.copyOf(positions.keySet()), heading);
    return position < 0 ? TableLoader.sqlName(heading) : columns.get(position).name;
  }

  void write(InputRecord.Values record, DataOutput out) throws IOException {
    json = record.json() != null;
    out.writeInt(record.names().size());
    for (int i = 0; i < record.names().size(); i++) {
      int position = position(record.names().get(i));
      String text = record.values().get(i);
      if (text != null) {
        columns.get(position).observe(text, record.kinds().get(i), json, record.line());
      }
      out.writeShort(position);
      out.writeByte(KINDS.indexOf(record.kinds().get(i)));
      ValueCodec.write(out, text);
    }
  }

  void finish(Consumer<String> notes) {
    if (columns.isEmpty()) {
      throw new UsageException("the input has no columns");
    }
    boolean commas = false;
    for (ColumnProfile column : columns) {
      commas |= column.finish();
    }
    for (ColumnProfile column : columns) {
      column.check(commas, notes);
    }
  }

  static List<Field> read(DataInput in) throws IOException {
    List<Field> fields = new ArrayList<>();
    for (int count = in.readInt(); count > 0; count--) {
      fields.add(new Field(in.readShort(), KINDS.get(in.readByte()), (String) ValueCodec.read(in)));
    }
    return fields;
  }

  Object[] convert(List<Field> fields) {
    Object[] row = new Object[columns.size()];
    for (Field field : fields) {
      row[field.column()] =
          field.text() == null
              ? null
              : columns.get(field.column()).convert(field.text(), field.kind(), json);
    }
    return row;
  }
}
