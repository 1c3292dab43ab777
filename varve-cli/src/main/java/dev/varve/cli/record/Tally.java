package dev.varve.cli.record;

import org.jspecify.annotations.Nullable;

/// Counts a recorder's messages, and logs the losses.
///
/// @threads safe
final class Tally {
  static final System.Logger LOG = System.getLogger(Recorder.class.getName());

  private static final long REPORT_NANOS = 10_000_000_000L;
  private static final int REASON_CHARS_MAX = 300;

  private long stored;
  private long undecoded;
  private long dropped;
  private @Nullable String whyUndecoded;
  private @Nullable String whyDropped;
  private long reportedAt = System.nanoTime() - REPORT_NANOS;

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
    return new Recorder.Counts(stored, undecoded, dropped);
  }

  /// Logs the totals that have grown, at most every ten seconds unless `now` is set.
  synchronized void report(boolean now) {
    if ((whyDropped == null && whyUndecoded == null)
        || (!now && System.nanoTime() - reportedAt < REPORT_NANOS)) {
      return;
    }
    reportedAt = System.nanoTime();
    if (whyDropped != null) {
      warn("messages dropped so far: " + dropped + "; latest reason: " + whyDropped);
    }
    if (whyUndecoded != null) {
      warn("messages not fully decoded so far: " + undecoded + "; latest reason: " + whyUndecoded);
    }
    whyDropped = null;
    whyUndecoded = null;
  }

  /// Logs one line. The text can quote a topic or a payload.
  static void warn(String text) {
    String line = text.length() > REASON_CHARS_MAX ? text.substring(0, REASON_CHARS_MAX) : text;
    LOG.log(System.Logger.Level.WARNING, line.replaceAll("\\p{Cc}", "?"));
  }
}
