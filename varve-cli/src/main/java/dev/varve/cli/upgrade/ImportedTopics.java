package dev.varve.cli.upgrade;

import dev.varve.sql.catalog.Schema;
import dev.varve.sql.catalog.Table;

/// Release 0.3.0 and earlier imported a topic into a row table, which takes only messages of files.
public final class ImportedTopics {
  private ImportedTopics() {}

  /// Returns the name of the recorder's table, which has a suffix if such an import has the name.
  public static String tableForRecording(Schema schema, String name) {
    Table table = schema.findTable(name);
    return table != null
            && table.series() == null
            && table.columnIndex("file_id") >= 0
            && table.columnIndex("channel_id") >= 0
        ? name + "_live"
        : name;
  }
}
