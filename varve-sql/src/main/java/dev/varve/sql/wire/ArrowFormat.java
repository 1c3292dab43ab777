package dev.varve.sql.wire;

import dev.varve.sql.copy.CopyRows;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.txn.CopyProgress;
import java.io.IOException;
import java.io.OutputStream;

/// The format `arrow` of `COPY`, whose library this module does not depend on.
///
/// @param writerBytes the memory of a running writer
public record ArrowFormat(CopyRows.Decoder reader, Writer writer, long writerBytes) {
  /// Writes a result as an Arrow stream.
  @FunctionalInterface
  public interface Writer {
    /// Writes all rows, and counts them in `progress`.
    void write(SqlResult result, OutputStream out, Settings settings, CopyProgress progress)
        throws IOException;
  }
}
