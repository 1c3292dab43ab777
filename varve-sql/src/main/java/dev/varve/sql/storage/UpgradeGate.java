package dev.varve.sql.storage;

import dev.varve.sql.catalog.Catalog;
import dev.varve.sql.catalog.NewFeatures;
import dev.varve.sql.type.Decimals;
import dev.varve.sql.type.Interval;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import dev.varve.sql.type.time.DateTimes;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import org.jspecify.annotations.Nullable;

/// Rejects the writes that a node of an earlier release could not read, while a cluster may have
/// one.
///
/// @threads safe
public final class UpgradeGate {
  private static final long FIRST_DAY = LocalDate.of(1, 1, 1).toEpochDay();
  private static final long LAST_DAY = LocalDate.of(9999, 12, 31).toEpochDay();

  private final Storage storage;
  private volatile boolean open;

  /// @param converted whether the catalog already has a format that such a node rejects
  UpgradeGate(Storage storage, boolean converted) {
    this.storage = storage;
    open = converted;
  }

  /// Returns whether all of release 0.2.0 may be used. Once true, it stays true.
  boolean isOpen() {
    if (!open && storage.isUpgraded()) {
      open = true;
    }
    return open;
  }

  public void checkSchemaChange() {
    if (!isOpen()) {
      throw refusal("the schema cannot change");
    }
  }

  /// Rejects a feature that release 0.2.0 lacks.
  public void checkFeature(String name) {
    if (!storage.hasLatestVersion()) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          name + " cannot be used until the cluster has version 3; finish the upgrade");
    }
  }

  /// Rejects a feature that release 0.3.0 lacks.
  public void checkVersion4(String name) {
    if (!storage.hasVersion4()) {
      throw new SqlException(
          SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
          name + " cannot be used until the cluster has version 4; finish the upgrade");
    }
  }

  /// Rejects the entries that an earlier release cannot read.
  public void checkEntries(Catalog before, Catalog after) {
    checkSchemaChange();
    if (!storage.hasVersion4()) {
      for (Catalog.Change change : after.changesSince(before)) {
        if (change.after() != null) {
          NewFeatures.in(change.after()).ifPresent(this::checkFeature);
          NewFeatures.ofVersion4(change.after()).ifPresent(this::checkVersion4);
        }
      }
    }
  }

  void checkRow(@Nullable Object[] row) {
    if (!isOpen()) {
      for (Object value : row) {
        if (isNew(value)) {
          throw refusal(
              "an infinite time, interval or numeric, a numeric NaN, 24:00 or a year outside 1 to"
                  + " 9999 cannot be stored");
        }
      }
    }
  }

  private static boolean isNew(@Nullable Object value) {
    return switch (value) {
      case BigDecimal number -> !Decimals.isFinite(number);
      case Interval interval -> !interval.isFinite();
      case LocalTime time -> DateTimes.microsOfDay(time) == DateTimes.MICROS_PER_DAY;
      case LocalDate date -> isOutside(date.toEpochDay());
      case LocalDateTime time -> isOutside(time.toLocalDate().toEpochDay());
      case Instant time -> isOutside(Math.floorDiv(time.getEpochSecond(), 86_400));
      case null, default -> false;
    };
  }

  private static boolean isOutside(long day) {
    return day < FIRST_DAY || day > LAST_DAY;
  }

  private static SqlException refusal(String what) {
    return new SqlException(
        SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
        what + " until every node of the cluster runs Varve 0.2.0 or later; finish the upgrade");
  }
}
