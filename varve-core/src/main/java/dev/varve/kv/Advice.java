package dev.varve.kv;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A tuning recommendation with its evidence.
///
/// @param topic the subject
/// @param keyspace the keyspace that it concerns, or null for the whole store
/// @param engine the recommended engine, or null for other topics
/// @param change what to do, in one sentence
/// @param reason why, in one sentence
/// @param figures the supporting statistics
public record Advice(
    Topic topic,
    @Nullable String keyspace,
    @Nullable EngineKind engine,
    String change,
    String reason,
    List<Figure> figures) {
  /// The subject of a recommendation.
  public enum Topic {
    /// The engine of a keyspace.
    ENGINE,
    /// The memory budget.
    MEMORY,
    /// The durability level.
    DURABILITY,
    /// The log size that triggers a flush.
    LOG,
    /// Space use in a keyspace's files.
    FILES,
    /// Snapshots, cursors and transactions that stay open.
    HANDLES,
    /// The options of the JVM.
    JVM
  }

  /// The unit of a statistic.
  public enum Unit {
    /// A count.
    COUNT,
    /// Bytes.
    BYTES,
    /// Nanoseconds.
    NANOS,
    /// Percent.
    PERCENT
  }

  /// A supporting statistic.
  ///
  /// @param name its name, such as `entries`
  /// @param value its value
  /// @param unit its unit
  public record Figure(String name, long value, Unit unit) {}

  public Advice {
    figures = List.copyOf(figures);
  }
}
