package dev.varve.kv;

import java.time.Duration;

/// Selects the backups that pruning keeps, by count and age. The newest is always kept.
///
/// @param last the number of latest backups to keep, at least 1
/// @param newerThan also keeps backups younger than this; zero keeps by count only
public record BackupRetention(int last, Duration newerThan) {
  public BackupRetention {
    if (last < 1) {
      throw new UsageException("at least 1 backup must be kept, not " + last);
    }
    if (newerThan.isNegative()) {
      throw new UsageException("the retention age must not be negative");
    }
  }

  /// Keeps the given number of latest backups.
  public static BackupRetention ofLast(int last) {
    return new BackupRetention(last, Duration.ZERO);
  }

  /// Keeps the backups younger than the given age, and the newest.
  public static BackupRetention ofAge(Duration newerThan) {
    return new BackupRetention(1, newerThan);
  }

  /// Returns a copy that also keeps backups younger than a duration such as `12h` or `30d`.
  ///
  /// @throws UsageException if the text is not a duration, or its unit could mean a longer one
  public BackupRetention withNewerThan(String age) {
    if (age.matches("(?i)\\s*\\d*[1-9]\\d*\\s*m?\\s*")) {
      throw new UsageException(
          "the unit of the age '" + age + "' is ambiguous; write d, h, min or s");
    }
    return new BackupRetention(
        last, OptionText.duration("newer than", age.replaceFirst("(?i)min$", "m")));
  }
}
