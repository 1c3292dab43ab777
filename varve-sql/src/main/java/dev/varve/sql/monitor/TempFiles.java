package dev.varve.sql.monitor;

import dev.varve.kv.SpillFile;
import dev.varve.sql.setting.SettingTable;
import dev.varve.sql.setting.Settings;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.foreign.MemorySegment;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Counts the temporary files of one session, and enforces `temp_file_limit`.
///
/// @threads safe
public final class TempFiles {
  /// Writes are added to the shared count in steps of this size.
  private static final int STEP_BYTES = 1024;

  private final Settings settings;
  private final BiConsumer<Incident, @Nullable String> log;
  private final AtomicLong held = new AtomicLong();
  private final AtomicLong files = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /// @param log counts an incident of the session, and logs it unless the text is null
  public TempFiles(Settings settings, BiConsumer<Incident, @Nullable String> log) {
    this.settings = settings;
    this.log = log;
  }

  /// Returns a file that counts toward this session.
  public SpillFile meter(SpillFile file) {
    return new Metered(file);
  }

  /// Returns the number of files that were closed.
  public long files() {
    return files.get();
  }

  /// Returns their size.
  public long bytes() {
    return bytes.get();
  }

  private final class Metered implements SpillFile {
    private final SpillFile file;
    private long written;
    private long counted;
    private boolean closed;

    Metered(SpillFile file) {
      this.file = file;
    }

    private void grow(int length) {
      written += length;
      if (written - counted >= STEP_BYTES) {
        long total = held.addAndGet(written - counted);
        counted = written;
        long limit = settings.get(SettingTable.TEMP_FILE_LIMIT);
        if (limit >= 0 && total > limit << 10) {
          throw new SqlException(
              SqlState.CONFIGURATION_LIMIT_EXCEEDED,
              "temporary file size exceeds \"temp_file_limit\" (" + limit + "kB)");
        }
      }
    }

    @Override
    public OutputStream output() {
      return new FilterOutputStream(file.output()) {

        @Override
        public void write(int value) throws IOException {
          grow(1);
          out.write(value);
        }

        @Override
        public void write(byte[] source, int offset, int length) throws IOException {
          grow(length);
          out.write(source, offset, length);
        }
      };
    }

    @Override
    public InputStream input(long position) {
      return file.input(position);
    }

    @Override
    public long size() {
      return file.size();
    }

    @Override
    public MemorySegment map() throws IOException {
      return file.map();
    }

    @Override
    public void close() {
      if (!closed) {
        closed = true;
        held.addAndGet(-counted);
        files.incrementAndGet();
        bytes.addAndGet(written);
        file.close();
        long least = settings.get(SettingTable.LOG_TEMP_FILES);
        log.accept(
            Incident.TEMP_FILE,
            least >= 0 && written >= least << 10 ? "temporary file: size " + written : null);
      }
    }
  }
}
