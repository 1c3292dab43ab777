package dev.varve.format;

import static dev.varve.store.TransactionFixture.b;

import dev.varve.Varve;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Compares the example of `leaf.md` with a heap file.
final class LeafPageTest {
  private static final int FIRST_SLOT = 4096;
  private static final int SLOT_HEADER_BYTES = 32;

  @Test
  void a_leaf_is_as_its_page_says(@TempDir Path directory) throws IOException {
    try (Store store = Varve.open(directory)) {
      var towns = store.keyspace("towns", KeyspaceOptions.of(EngineKind.BTREE));
      WriteBatch batch = new WriteBatch();
      batch.put(towns, b("osaka"), b("jp"));
      batch.put(towns, b("oslo"), b("no"));
      store.write(batch);
      store.flush();
    }
    byte[] heap = Files.readAllBytes(directory.resolve("ks-1-1.heap"));
    int length = ByteBuffer.wrap(heap).order(ByteOrder.LITTLE_ENDIAN).getInt(FIRST_SLOT + 4);
    int payload = FIRST_SLOT + SLOT_HEADER_BYTES;
    FormatPage.read("leaf").require("leaf", Arrays.copyOfRange(heap, payload, payload + length));
  }
}
