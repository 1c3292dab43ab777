package dev.varve.sync;

import dev.varve.sync.device.Differences;

/// The result of comparing one table of a device with its base. For a received table, device and
/// base swap their roles below.
///
/// @param rows the device's rows that pass the filter
/// @param missing those that the base lacks
/// @param changed those that have other values on the base
/// @param extra the rows that only the base has, apart from a time series' history

public record TableCheck(String table, long rows, long missing, long changed, long extra) {
  static TableCheck of(Differences found) {
    return new TableCheck(
        found.table(), found.rows(), found.missing(), found.changed(), found.extra());
  }

  /// Returns whether the device and the base disagree.
  public boolean differs() {
    return missing + changed + extra > 0;
  }
}
