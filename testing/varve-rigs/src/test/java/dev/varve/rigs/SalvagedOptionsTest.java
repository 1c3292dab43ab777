package dev.varve.rigs;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.Clock;
import dev.varve.base.InlineBackground;
import dev.varve.base.RandomSource;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BlockCompression;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.SalvageReport;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.StoreFixture;
import dev.varve.store.salvage.Salvager;
import dev.varve.store.state.StoreEnvironment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Found by `varve-rigs fuzz`: options in the log that are none, behind right checksums.
final class SalvagedOptionsTest {
  private static final Path SALVAGED = Path.of("/memory/salvaged");
  private static final byte[] KEY = {1};

  @Test
  void a_salvage_takes_the_usual_options_where_the_log_has_damaged_ones() throws Exception {
    MemoryFileSystem fs = new MemoryFileSystem();
    Map<String, byte[]> files = new TreeMap<>();
    try (Store store =
        StoreFixture.openInline(fs, StoreOptions.defaults(), new InlineBackground())) {
      store
          .keyspace(
              "k", KeyspaceOptions.of(EngineKind.BTREE).withCompression(BlockCompression.NONE))
          .put(KEY, KEY, Durability.SYNC);
      for (String name : fs.list(StoreFixture.DIRECTORY)) {
        files.put(name, fs.bytes(StoreFixture.DIRECTORY.resolve(name)));
      }
    }
    boolean changed = false;
    SealedFiles sealed = new SealedFiles(files);
    Map<String, byte[]> all = files;
    for (Map.Entry<String, byte[]> file : files.entrySet()) {
      String text = new String(file.getValue(), StandardCharsets.ISO_8859_1);
      if (file.getKey().endsWith(".seg") && text.contains("compression=none")) {
        byte[] other =
            text.replace("compression=none", "compression-none")
                .getBytes(StandardCharsets.ISO_8859_1);
        all = sealed.with(file.getKey(), other);
        changed = true;
      }
    }
    assertTrue(changed, "the log has no options");
    StoreEnvironment environment =
        new StoreEnvironment(
            DamageCorpus.fileSystem(all),
            Clock.SYSTEM,
            RandomSource.seeded(1),
            onFailure -> new InlineBackground(),
            StoreFixture.engines(),
            false);
    SalvageReport report =
        Salvager.salvage(environment, StoreFixture.DIRECTORY, SALVAGED, ProgressListener.NONE);
    assertTrue(report.toString().contains("the options of keyspace 'k' are lost"), "" + report);
    assertEquals(1, report.entries());
  }
}
