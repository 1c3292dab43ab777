package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Codecs;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.testing.Samples;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// [Keyspace#isChangedSince] finds writes of equal values, and ignores maintenance.
final class ChangedSinceTest {
  private static final int KEYS = 300;

  @ParameterizedTest
  @EnumSource(EngineKind.class)
  void it_agrees_with_a_model(EngineKind engine) {
    Random random = new Random(Samples.seed());
    try (Store store =
        Varve.builder(Path.of("/db"))
            .fileSystem(new MemoryFileSystem())
            .options(StoreOptions.defaults().with("memory", engine.isResident() ? "16MiB" : "2MiB"))
            .open()) {
      Keyspace keyspace = store.keyspace("k", KeyspaceOptions.of(engine));
      int[] versions = new int[KEYS];
      Map<Snapshot, int[]> snapshots = new LinkedHashMap<>();
      for (int step = 1; step <= 1500; step++) {
        int key = random.nextInt(KEYS);
        versions[key] = random.nextInt(5) == 0 ? 0 : step;
        if (versions[key] == 0) {
          keyspace.delete(key(key));
        } else {
          keyspace.put(key(key), new byte[key * 10]);
        }
        if (step % 400 == 0) {
          snapshots.put(store.snapshot(), versions.clone());
        }
        if (step == 1000) {
          store.switchEngine(
              keyspace,
              KeyspaceOptions.of(engine == EngineKind.LSM ? EngineKind.BTREE : EngineKind.LSM),
              ProgressListener.NONE);
        }
        if (step % 450 == 0) {
          store.flush();
          store.compact(keyspace);
        }
        if (step % 150 == 0) {
          snapshots.forEach(
              (snapshot, then) -> {
                for (int i = 0; i < KEYS; i++) {
                  assertEquals(then[i] != versions[i], keyspace.isChangedSince(key(i), snapshot));
                }
              });
        }
      }
      snapshots.keySet().forEach(Snapshot::close);
    }
  }

  private static byte[] key(long number) {
    return Codecs.LONG.encode(number);
  }
}
