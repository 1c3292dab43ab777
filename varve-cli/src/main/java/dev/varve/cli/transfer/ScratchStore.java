package dev.varve.cli.transfer;

import dev.varve.Varve;
import dev.varve.cli.console.TemporaryDirectory;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import java.io.IOException;

/// A store in the temporary directory, encrypted with a key that is never saved.
record ScratchStore(TemporaryDirectory directory, Store store) implements AutoCloseable {
  /// Opens one whose memory budget is this share of the heap.
  static ScratchStore open(int heapDivisor) throws IOException {
    long memory = Math.max(16 << 20, Runtime.getRuntime().maxMemory() / heapDivisor);
    TemporaryDirectory directory = TemporaryDirectory.make("varve-scratch");
    try {
      return new ScratchStore(
          directory,
          Varve.builder(directory.path())
              .key(EncryptionKey.generate())
              .options(
                  StoreOptions.defaults()
                      .withDurability(Durability.NONE)
                      .withMemory(ByteSize.ofBytes(memory)))
              .open());
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  @Override
  public void close() throws IOException {
    try (directory) {
      store.close();
    }
  }
}
