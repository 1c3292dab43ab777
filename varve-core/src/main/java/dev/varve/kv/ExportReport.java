package dev.varve.kv;

import java.time.Duration;
import java.util.List;

/// The result of writing, checking or importing an export.
///
/// @param sequenceNumber the last commit included; 0 for an [ImportSource]
/// @param keyspaces its keyspaces, by name
/// @param entries the total number of entries
/// @param bytes the size of the export, or of the keys and values of an [ImportSource]
/// @param elapsed the duration
public record ExportReport(
    long sequenceNumber, List<Keyspace> keyspaces, long entries, long bytes, Duration elapsed) {

  /// A keyspace of an export.
  ///
  /// @param name its name
  /// @param options its options, as text
  /// @param entries how many entries it has
  public record Keyspace(String name, String options, long entries) {}

  public ExportReport {
    keyspaces = List.copyOf(keyspaces);
  }
}
