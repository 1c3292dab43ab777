package dev.varve.cli.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.console.JsonLine;
import dev.varve.cli.input.InputRecord;
import dev.varve.cli.input.RecordReader;
import dev.varve.cli.text.Escapes;
import dev.varve.cli.text.Nearest;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Turns each record into a JSON object under the value of its key columns.
final class KeyedRows implements RowReader {
  private final RecordReader records;
  private List<String> keyNames;

  /// @throws UsageException if the header lacks a key column
  KeyedRows(RecordReader records, @Nullable String key, Consumer<String> notes) {
    this.records = records;
    List<String> columns = records.columns();
    if (key == null) {
      keyNames = columns.stream().limit(1).toList();
    } else if (columns.isEmpty()) {
      keyNames = split(key);
    } else {
      // A column name can contain a comma.
      keyNames =
          (columns.contains(key) ? List.of(key) : split(key))
              .stream().map(name -> resolve(columns, name, notes)).toList();
    }
  }

  static List<String> split(@Nullable String key) {
    return key == null ? List.of() : List.of(key.split(",", -1));
  }

  private static String resolve(List<String> columns, String name, Consumer<String> notes) {
    int index = RecordReader.indexOf(columns, name);
    if (index < 0) {
      throw new UsageException(
          "there is no column '"
              + name
              + "' in the header (see --delimiter, --skip and --no-header); "
              + Nearest.hint(name, columns));
    }
    String found = columns.get(index);
    if (!found.equals(name.strip())) {
      notes.accept(
          "using the key column '"
              + found
              + "'; names keep their case unless you use --lowercase-header");
    }
    return found;
  }

  @Override
  public @Nullable Row next() throws IOException {
    return switch (records.next()) {
      case null -> null;
      case InputRecord.Malformed bad -> new Row.Malformed(bad.line(), bad.reason(), bad.isFatal());
      case InputRecord.Values values -> toRow(values);
    };
  }

  private Row toRow(InputRecord.Values record) {
    if (keyNames.isEmpty()) {
      keyNames = List.of(record.names().getFirst());
    }
    StringJoiner key = new StringJoiner(KEY_SEPARATOR);
    for (String name : keyNames) {
      int index = RecordReader.indexOf(record.names(), name);
      String value =
          index < 0 || record.kinds().get(index) == InputRecord.Kind.NESTED
              ? null
              : record.values().get(index);
      if (value == null || !Escapes.isWellFormed(value)) {
        return new Row.Malformed(
            record.line(),
            "the key field '" + name + "' is missing or is not valid text or a number; see --key");
      }
      if (value.isEmpty()) {
        return new Row.Malformed(
            record.line(), "the key is empty in column '" + name + "'; see --key");
      }
      key.add(value);
    }
    return RowReader.checked(
        record.line(), key.toString().getBytes(UTF_8), json(record).getBytes(UTF_8));
  }

  private static String json(InputRecord.Values record) {
    if (record.json() != null) {
      return record.json();
    }
    JsonLine json = new JsonLine();
    for (int i = 0; i < record.names().size(); i++) {
      json.put(record.names().get(i), record.values().get(i));
    }
    return json.end();
  }
}
