package dev.varve.store;

import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FileOperation;
import java.util.concurrent.CompletableFuture;

/// A file system in memory that holds up whoever touches a heap file, until it is opened.
final class HeapGate {
  private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
  private final CompletableFuture<Boolean> opened = new CompletableFuture<>();
  final FaultFileSystem fs = new FaultFileSystem(StoreFixture.memory(), this::pass);

  private void pass(FileOperation operation) {
    if (operation.path().toString().contains(".heap")) {
      reached.complete(true);
      opened.join();
    }
  }

  void awaitFlush() {
    reached.join();
  }

  void open() {
    opened.complete(true);
  }
}
