package dev.varve.mcap.table;

import dev.varve.sql.catalog.Column;
import dev.varve.sql.catalog.RecordedField;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ingest.Channel;
import dev.varve.sql.type.Names;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Says how a table's rows give their messages back.
///
/// @param expressions the SQL that reads each field
/// @param paths the fields' paths, in the same order
/// @param channels by the id in templates
/// @param hasDevices whether the table is on a base, and has the rows of several devices
public record MessageColumns(
    List<String> expressions, List<String> paths, Map<Long, Channel> channels, boolean hasDevices) {
  /// Reads the definition of a time series.
  public static MessageColumns of(Table table) {
    List<String> expressions = new ArrayList<>();
    List<String> paths = new ArrayList<>();
    Map<Long, Channel> channels = new LinkedHashMap<>();
    Set<String> plain = new HashSet<>();
    for (Column column : table.columns()) {
      RecordedField field = RecordedField.of(table, column);
      if (field != null) {
        expressions.add(Names.quote(column.name()));
        paths.add(field.path());
        field
            .channels()
            .forEach(
                (id, text) -> channels.put(HexFormat.fromHexDigitsToLong(id), Channel.parse(text)));
      } else {
        plain.add(column.name());
      }
    }
    return new MessageColumns(
        expressions, paths, channels, plain.containsAll(Set.of("device", "sync_id")));
  }
}
