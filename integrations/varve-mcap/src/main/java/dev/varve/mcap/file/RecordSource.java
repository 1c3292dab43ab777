package dev.varve.mcap.file;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A recording of any format, as the MCAP records that it is equivalent to.
///
/// @threads one at a time
public interface RecordSource extends Closeable {
  /// Returns the next record, or null after the last complete one.
  @Nullable McapRecord next() throws IOException;

  /// Returns about how many bytes of the file were read.
  long position();

  /// Returns whether the recorder did not finish the file.
  boolean isCutOff();
}
