package dev.varve.cli.sql;

import dev.varve.cli.input.InputRecord;
import dev.varve.sql.load.LoadThread;
import dev.varve.sql.tuning.Tuning;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/// Shows the records of a load to the profiles of their columns, and spools them. In a long load, a
/// second thread does so while the caller parses the next batch.
///
/// @threads one at a time
@NullMarked
final class FirstPass implements AutoCloseable {
  /// The memory of a value's objects, apart from its characters.
  private static final int VALUE_BYTES = 48;

  private record Parsed(InputRecord.Values record, long position, boolean isLoaded) {}

  private final ProfiledInput input;
  private final RowSpool spool;
  private final LoadThread helper;
  private List<Parsed> batch = new ArrayList<>();
  private long bytes;

  FirstPass(ProfiledInput input, RowSpool spool, Tuning tuning) {
    this.input = input;
    this.spool = spool;
    helper = new LoadThread(tuning);
  }

  /// @param isLoaded false for a record that only has a say in the types
  void add(InputRecord.Values record, long position, boolean isLoaded) throws IOException {
    batch.add(new Parsed(record, position, isLoaded));
    bytes += record.json() == null ? 0 : record.json().length();
    for (String value : record.values()) {
      bytes += VALUE_BYTES + (value == null ? 0 : value.length());
    }
    if (bytes < LoadThread.BATCH_BYTES) {
      return;
    }
    if (helper.mayOverlap(bytes)) {
      List<Parsed> full = take();
      helper.start(() -> observe(full));
    } else {
      finish();
    }
  }

  /// Completes the work on all records so far, so that their errors come before later ones.
  void finish() throws IOException {
    helper.await();
    observe(take());
  }

  private List<Parsed> take() {
    List<Parsed> taken = batch;
    batch = new ArrayList<>(taken.size());
    bytes = 0;
    return taken;
  }

  private void observe(List<Parsed> records) throws IOException {
    for (Parsed each : records) {
      SpooledRow row = input.observe(each.record, each.position);
      if (each.isLoaded) {
        spool.add(row);
      }
    }
  }

  @Override
  public void close() {
    helper.close();
  }
}
