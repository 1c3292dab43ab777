package dev.varve.cli.sql;

import dev.varve.cli.input.InputRecord;
import dev.varve.sql.load.Fingerprint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A record as it is kept for the second pass, since a pipe can be read only once.
///
/// @param position the number of records before it, malformed ones included
record SpooledRow(long line, long position, List<Field> fields) {
  record Field(int column, InputRecord.Kind kind, @Nullable String text) {}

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
