package dev.varve.engine;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.IngestedFile;
import dev.varve.kv.KeyRange;
import dev.varve.kv.MutationWriter;
import dev.varve.kv.SortedRun;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// An engine's part of a [SortedRun]. The store has checked the order and size of the entries.
///
/// @threads as [SortedRun]
/// @lifetime until [#close], which may follow that of the engine
public interface EngineRun extends AutoCloseable {
  /// Adds an entry.
  ///
  /// @throws IOException if an I/O error occurs; only [#close] may follow
  void append(ByteSlice key, ByteSlice value) throws IOException;

  /// Writes what is buffered, and makes the run readable.
  ///
  /// @throws IOException as [#append]
  void finish() throws IOException;

  /// Makes a finished run durable.
  ///
  /// @throws IOException as [#append]
  void sync() throws IOException;

  /// Returns whether recovery finds the run only if the catalog names the engine's files.
  boolean needsCatalog();

  /// See [SortedRun#get].
  byte @Nullable [] get(byte[] key);

  /// See [SortedRun#scan].
  SortedRun.Scan scan(KeyRange range, boolean reverse);

  /// Estimates the memory that ingesting the run holds until a flush. Called between commits.
  ///
  /// @param changed the keys between the run's first and last that the same commit changes
  /// @param counted what the estimates for the other runs of the commit have included
  /// @param limit a size at which the estimate may stop
  long ingestBytes(List<byte[]> changed, Set<Object> counted, long limit);

  /// Encodes the run's ingest, or adds its files to those that the keyspace ingests together.
  void describe(int keyspace, MutationWriter record, List<IngestedFile> files);

  /// Called before the ingest is logged; [#close] then keeps the data.
  void handOver();

  /// Undoes [#handOver] after the log rejected the ingest.
  void takeBack();

  @Override
  void close();
}
