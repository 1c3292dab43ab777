package dev.varve.store.commit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.StoreOptions;
import dev.varve.store.state.StoredOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CheckpointDefaultTest {
  @ParameterizedTest
  @CsvSource({
    "memory=16MiB, 12",
    "memory=33MiB, 256",
    "memory=16MiB checkpoint-after=12MiB, 12",
    "memory=64MiB checkpoint-after=12MiB, 12",
    "memory=16MiB checkpoint-after=256MiB, 256",
    "checkpoint-after=256MiB memory=16MiB, 256"
  })
  void only_an_unset_size_follows_the_memory_also_after_reopening(String text, long mebibytes) {
    StoreOptions options = StoreOptions.parse(text.replace(' ', '\n'));
    assertEquals(mebibytes << 20, options.checkpointAfter().bytes());
    assertTrue(options.toText().contains("\ncheckpoint-after=" + mebibytes + "MiB\n"));
    StoreOptions stored = StoreOptions.parse(StoredOptions.text(options));
    assertEquals(mebibytes << 20, stored.checkpointAfter().bytes());
  }

  @Test
  void an_unset_size_returns_with_more_memory() {
    StoreOptions small = StoreOptions.defaults().with("memory", "16MiB");
    assertEquals(256 << 20, small.with("memory", "64MiB").checkpointAfter().bytes());
  }
}
