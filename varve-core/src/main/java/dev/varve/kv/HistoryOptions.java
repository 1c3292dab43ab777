package dev.varve.kv;

import java.time.Duration;

/// Controls how much flushed log is retained for [Store#changes], in whole segments.
///
/// @param bytes the size retained for future feeds (`history-bytes`, default 0: only `history-age`
///   applies)
/// @param age the time retained for future feeds (`history-age`, default 0: only `history-bytes`
///   applies). If both are 0 nothing is retained; if both are set the tighter limit applies
/// @param heldMax the most that open feeds and registered consumers can retain; one that lags
///   further loses its position (`history-held`, default 4 GiB)
public record HistoryOptions(ByteSize bytes, Duration age, ByteSize heldMax) {
  private static final Duration AGE_MAX = Duration.ofDays(3650);

  public HistoryOptions {
    if (age.isNegative() || age.compareTo(AGE_MAX) > 0) {
      throw new UsageException(
          "the option 'history-age' must be 0 to 3650 days, not " + OptionText.text(age));
    }
  }

  /// Retains nothing for future feeds and up to 4 GiB for existing ones.
  public static HistoryOptions defaults() {
    return new HistoryOptions(ByteSize.ofBytes(0), Duration.ZERO, ByteSize.ofGibibytes(4));
  }

  /// Returns a copy with the given [#bytes].
  public HistoryOptions withBytes(ByteSize bytes) {
    return new HistoryOptions(bytes, age, heldMax);
  }

  /// Returns a copy with the given [#age].
  public HistoryOptions withAge(Duration age) {
    return new HistoryOptions(bytes, age, heldMax);
  }

  /// Returns a copy with the given [#heldMax].
  public HistoryOptions withHeldMax(ByteSize heldMax) {
    return new HistoryOptions(bytes, age, heldMax);
  }
}
