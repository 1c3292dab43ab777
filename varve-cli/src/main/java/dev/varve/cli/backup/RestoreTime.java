package dev.varve.cli.backup;

import dev.varve.kv.UsageException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;

/// The value of `--to-time`.
public final class RestoreTime {
  public static final String DESCRIPTION =
      "Restore the state at TIME: 2026-05-01T12:00 (local), 2026-05-01T12:00:00Z or"
          + " '2026-05-01 14:00:00.25+02'.";

  /// The description of the flag that accepts less than was asked for.
  public static final String OR_EARLIER =
      "If the backups do not hold that state, restore the last one before it instead of failing.";

  private RestoreTime() {}

  private static Instant zoned(String text) {
    try {
      return OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeException _) {
      // Only this parser takes 24:00:00 and leap seconds.
      return Instant.parse(text);
    }
  }

  public static Instant parse(String text) {
    try {
      String iso = text.strip().replaceFirst(" ", "T");
      return iso.matches(".*T.*[-+Z].*")
          ? zoned(iso)
          : LocalDateTime.parse(iso).atZone(ZoneId.systemDefault()).toInstant();
    } catch (DateTimeException e) {
      throw new UsageException(
          "expected a time such as 2026-05-01T12:00 or 2026-05-01T12:00:00Z, not '" + text + "'",
          e);
    }
  }
}
