package dev.varve.bench;

import org.jspecify.annotations.Nullable;

/// A store under measurement that has transactions.
///
/// @threads safe; each transaction is one thread's
public interface TransactionalStore extends MeasuredStore {
  /// Begins a transaction at the product's level that is nearest to `SNAPSHOT`: it reads one
  /// moment, and loses nothing that others wrote since to what it writes.
  Work begin();

  /// A transaction. What is answered is the caller's own.
  interface Work extends AutoCloseable {
    /// The value of a key, or null.
    byte @Nullable [] get(byte[] key);

    /// The value of a key that is to be written next, in the way that the product has for this: it
    /// locks the key, or notices at the commit. Null also when it was refused already.
    byte @Nullable [] getToWrite(byte[] key);

    /// Sets the value of a key.
    void put(byte[] key, byte[] value);

    /// Commits. False when the product refused that, or something before, for what others did.
    boolean commit();

    /// Ends it; what was not committed is gone.
    @Override
    void close();
  }
}
