package dev.varve.cli.record;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Counts a recorder's messages, and logs the losses.
///
/// @threads safe
final class Tally {
  static final System.Logger LOG = System.getLogger(Recorder.class.getName());

  private static final long REPORT_NANOS = 10_000_000_000L;
  private static final int REASON_CHARS_MAX = 300;

  private long received;
  private long stored;
  private long undecoded;
  private long dropped;
  private @Nullable String whyUndecoded;
  private @Nullable String whyDropped;
  private long reportedAt = System.nanoTime() - REPORT_NANOS;

  synchronized void received(long count) {
    received += count;
  }

  /// Counts a message that is dropped as it arrives.
  synchronized void refused(String reason) {
    received++;
    dropped(1, reason);
  }

  synchronized void stored(long count) {
    stored += count;
  }

  synchronized void undecoded(String reason) {
    undecoded++;
    whyUndecoded = reason;
  }

  synchronized void dropped(long count, String reason) {
    dropped += count;
    whyDropped = reason;
  }

  synchronized Recorder.Counts counts() {
    return new Recorder.Counts(received, stored, undecoded, dropped);
  }

  /// Logs the totals that have grown, at most every ten seconds.
  synchronized void report() {
    if (System.nanoTime() - reportedAt >= REPORT_NANOS) {
      for (String line : takeLosses()) {
        reportedAt = System.nanoTime();
        LOG.log(System.Logger.Level.WARNING, line);
      }
    }
  }

  /// Describes the totals that have grown since the last call.
  synchronized List<String> takeLosses() {
    List<String> lines = new ArrayList<>();
    if (whyDropped != null) {
      lines.add(line("messages dropped: " + dropped + "; latest reason: " + whyDropped));
    }
    if (whyUndecoded != null) {
      lines.add(line("messages not fully decoded: " + undecoded + "; latest: " + whyUndecoded));
    }
    whyDropped = null;
    whyUndecoded = null;
    return lines;
  }

  static void warn(String text) {
    LOG.log(System.Logger.Level.WARNING, line(text));
  }

  /// Makes one short line of a text that can quote a topic or a payload.
  private static String line(String text) {
    return text.substring(0, Math.min(text.length(), REASON_CHARS_MAX)).replaceAll("\\p{Cc}", "?");
  }
}
