package dev.varve.mcap;

import dev.varve.mcap.table.Sql;
import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.ingest.Reading;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The tables that an export of all topics does not cover.
///
/// @param recordings why each of these cannot be exported, although it has messages
/// @param others tables that were neither recorded nor imported
record OmittedTables(Map<String, String> recordings, List<String> others) {
  static final OmittedTables NONE = new OmittedTables(Map.of(), List.of());

  private static final Set<String> CATALOG =
      Set.of(
          "mcap_files",
          "mcap_topics",
          "mcap_columns",
          "mcap_channels",
          "mcap_metadata",
          "mcap_attachments");

  static OmittedTables besides(List<MessageTable> exported, Sql sql) {
    Schema schema = sql.session().schema();
    Set<Integer> covered = exported.stream().map(each -> each.id).collect(Collectors.toSet());
    Map<String, String> recordings = new TreeMap<>();
    List<String> others = new ArrayList<>();
    for (Table table : schema.tables()) {
      if (covered.contains(table.id())) {
        continue;
      }
      boolean recorded = table.series() != null && table.columnIndex(Reading.TOPIC) >= 0;
      boolean imported =
          Stream.of("file_id", "ordinal", "channel_id", Reading.RAW)
              .allMatch(name -> table.columnIndex(name) >= 0);
      if (!recorded
          && !imported
          && !MessageTable.hasChannels(table)
          && !CATALOG.contains(table.name())) {
        others.add(table.name());
      } else if (!sql.mayRead(schema.entry(table.id()))) {
        recordings.put(table.name(), "this user may not read it");
      } else if (!CATALOG.contains(table.name())
          && !sql.rows("SELECT 1 FROM " + MessageTable.qualified(schema, table) + " LIMIT 1")
              .isEmpty()) {
        recordings.put(
            table.name(),
            recorded
                ? "it has no column _message from which to rebuild its messages"
                : "mcap_topics does not name it");
      }
    }
    others.sort(null);
    return new OmittedTables(recordings, others);
  }
}
