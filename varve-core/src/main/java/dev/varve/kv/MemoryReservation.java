package dev.varve.kv;

/// Memory that a layer uses and charges to the store's budget. The store shrinks its caches to
/// compensate. A reservation only counts bytes; the layer allocates them itself.
///
/// @threads safe
/// @lifetime until [#close] or until the store closes
public interface MemoryReservation extends AutoCloseable {
  /// Adds `bytes` if they fit in the budget and all reservations of the store stay within half of
  /// it. Does not wait for a flush.
  ///
  /// @return false if nothing was reserved; the caller should spill, wait or reject its request
  boolean tryReserve(long bytes);

  /// Adds `bytes` if a sixteenth of the budget then stays free for writers, and waits for flushes
  /// if they can free that much. Unlike [#tryReserve], it may go beyond half of the budget, so use
  /// it only for work that cannot spill.
  ///
  /// @return false if nothing was reserved
  default boolean awaitReserve(long bytes) {
    return tryReserve(bytes);
  }

  /// Adds `bytes` even if they exceed the budget. Use it for a small minimum without which the
  /// caller cannot make progress.
  void reserve(long bytes);

  /// Returns `bytes` to the budget. Does nothing after [#close].
  ///
  /// @throws IllegalArgumentException if that is more than [#bytes]
  void release(long bytes);

  /// Returns the number of bytes reserved now.
  long bytes();

  /// Releases all bytes. A second call does nothing.
  @Override
  void close();
}
