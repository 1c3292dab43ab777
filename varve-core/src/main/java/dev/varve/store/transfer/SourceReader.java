package dev.varve.store.transfer;

import dev.varve.base.Clock;
import dev.varve.base.EntryChecksum;
import dev.varve.export.ExportedKeyspace;
import dev.varve.kv.ExportReport;
import dev.varve.kv.ImportSource;
import dev.varve.kv.Progress;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.store.state.ThrottledListener;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;

/// Goes through keyspaces from elsewhere, as [ExportCheck] does through an export.
///
/// @threads one at a time
final class SourceReader {
  private static final int ENTRIES_BETWEEN_REPORTS = 256;

  private final Path name;
  private final ProgressListener listener;
  private final Clock clock;
  private final long beginNanos;
  private final List<Long> checksums = new ArrayList<>();
  private long total;
  private long entries;
  private long bytes;

  SourceReader(Path name, ProgressListener listener, Clock clock) {
    this.name = name;
    this.listener = new ThrottledListener(listener, clock);
    this.clock = clock;
    this.beginNanos = clock.nanos();
  }

  /** Hands what is read to `receiver`. */
  ExportReport run(List<? extends ImportSource> sources, ExportCheck.Receiver receiver) {
    List<ExportedKeyspace> keyspaces = new ArrayList<>();
    Set<String> names = new HashSet<>();
    for (ImportSource each : sources) {
      if (!names.add(each.keyspace())) {
        throw new UsageException(
            "two sources have the same target keyspace '"
                + each.keyspace()
                + "'; rename one of them");
      }
      keyspaces.add(new ExportedKeyspace(each.keyspace(), each.options().toText()));
      total = total < 0 || each.count() < 0 ? -1 : total + each.count();
    }
    receiver.begin(keyspaces);
    List<ExportReport.Keyspace> reported = new ArrayList<>();
    for (ImportSource each : sources) {
      long read = read(each, reported.size(), receiver);
      reported.add(new ExportReport.Keyspace(each.keyspace(), each.options().toText(), read));
    }
    report(entries);
    return new ExportReport(0, reported, entries, bytes, elapsed());
  }

  private long read(ImportSource source, int index, ExportCheck.Receiver receiver) {
    Intake intake = new Intake(source, index, receiver);
    long wanted = source.count();
    try {
      source.readTo(intake);
      if (wanted >= 0 && intake.count != wanted) {
        throw new IOException("it declares " + wanted + " entries but returned " + intake.count);
      }
    } catch (IOException e) {
      throw new StoreIoException(
          "'" + source.keyspace() + "' of " + name + " cannot be read to its end", e);
    }
    receiver.end(index);
    checksums.add(intake.checksum.value());
    return intake.count;
  }

  /** Of the keyspaces that were read, in their order. */
  List<Long> checksums() {
    return checksums;
  }

  private Duration elapsed() {
    return Duration.ofNanos(clock.nanos() - beginNanos);
  }

  private void report(long ofTotal) {
    Progress progress = new Progress("import", "entries", entries, ofTotal, elapsed());
    if (!listener.onProgress(progress)) {
      throw new CancellationException("the import of " + name + " was stopped");
    }
  }

  /** Takes the entries of one source. */
  private final class Intake implements ImportSource.Receiver {
    private final ImportSource source;
    private final int index;
    private final ExportCheck.Receiver receiver;
    private final EntryChecksum checksum = new EntryChecksum();
    private byte[] last = {};
    private long count;

    Intake(ImportSource source, int index, ExportCheck.Receiver receiver) {
      this.source = source;
      this.index = index;
      this.receiver = receiver;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      // What has order has its duplicates side by side; others show in the count at the end.
      if (count > 0 && Arrays.equals(key, last)) {
        throw new UsageException(
            "'"
                + source.keyspace()
                + "' of "
                + name
                + " has several values under one key, which a keyspace cannot store; leave it out");
      }
      receiver.put(index, key, value);
      checksum.add(key, value);
      last = key;
      count++;
      bytes += key.length + value.length;
      if (++entries % ENTRIES_BETWEEN_REPORTS == 0) {
        report(total);
      }
    }
  }
}
