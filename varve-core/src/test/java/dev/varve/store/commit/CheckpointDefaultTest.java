package dev.varve.store.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.kv.StoreOptions;
import dev.varve.store.state.StoredOptions;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CheckpointDefaultTest {
  @ParameterizedTest
  @CsvSource({
    "memory=16MiB, 12",
    "memory=33MiB, 256",
    "memory=16MiB checkpoint-after=256MiB, 256",
    "checkpoint-after=256MiB memory=16MiB, 256"
  })
  void only_an_unset_size_follows_the_memory_also_after_reopening(String text, long mebibytes) {
    StoreOptions options = StoreOptions.parse(text.replace(' ', '\n'));
    assertEquals(mebibytes << 20, DiskBudget.checkpointAfter(options));
    StoreOptions stored = StoreOptions.parse(StoredOptions.text(options));
    assertEquals(mebibytes << 20, DiskBudget.checkpointAfter(stored));
  }
}
