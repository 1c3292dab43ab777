package dev.varve.cli.input;

import dev.varve.cli.input.InputRecord.Kind;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the CSV of a workbook, in which a number needs no guess about its decimal mark.
record SheetRecords(RecordReader csv) implements RecordReader {
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9]\\d*)(\\.\\d+)?(E[+-]\\d+)?");

  @Override
  public List<String> columns() {
    return csv.columns();
  }

  @Override
  public @Nullable CsvLayout layout() {
    return csv.layout();
  }

  @Override
  public void includeEmptyRows() {
    csv.includeEmptyRows();
  }

  @Override
  public @Nullable InputRecord next() throws IOException {
    InputRecord record = csv.next();
    if (!(record instanceof InputRecord.Values row)) {
      return record;
    }
    List<Kind> kinds = new ArrayList<>(row.kinds());
    for (int i = 0; i < kinds.size(); i++) {
      String text = row.values().get(i);
      if (kinds.get(i) == Kind.TEXT && text != null && NUMBER.matcher(text).matches()) {
        kinds.set(i, Kind.NUMBER);
      }
    }
    return new InputRecord.Values(row.line(), row.names(), row.values(), kinds, null);
  }
}
