package dev.varve.engine;

import dev.varve.kv.IngestedFile;
import dev.varve.kv.ProgressListener;
import java.io.IOException;
import java.util.List;

/// Writes entries to files that an engine later ingests ([dev.varve.kv.MutationWriter#ingest]).
///
/// @threads one at a time
/// @lifetime until [#close], which deletes what was not committed
public interface BulkWriter extends AutoCloseable {
  /// Adds an entry; of several with one key the last counts.
  ///
  /// @throws java.util.concurrent.CancellationException if the engine was closed
  /// @throws IOException if an I/O error occurs; nothing but [#close] may be called then
  void put(byte[] key, byte[] value) throws IOException;

  /// Completes the files; they are durable when the call returns, and ready to be taken in.
  ///
  /// @throws java.util.concurrent.CancellationException if the listener cancels it, or the engine
  ///   was closed
  /// @throws IOException if an I/O error occurs
  List<IngestedFile> finish(ProgressListener listener) throws IOException;

  /// Called before the ingest is logged; [#close] then keeps the files.
  void handOver();

  /// Called if the log rejected the ingest; [#close] then deletes the files.
  void takeBack();

  @Override
  void close();
}
