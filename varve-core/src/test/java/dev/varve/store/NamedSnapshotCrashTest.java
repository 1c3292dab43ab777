package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.InlineBackground;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.NamedSnapshot;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.store.state.OwnKeyspaces;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// A power cut or a kill at any operation of the file system leaves each named snapshot whole or
/// absent, and nothing for good of one that was being made or dropped.
@Tag("slow")
final class NamedSnapshotCrashTest {
  private static final int KEYS = 40;
  private static final int TURNS = 2;
  private static final List<CrashImage.Mode> MODES = List.of(CrashImage.Mode.values());
  private static final StoreOptions OPTIONS =
      TransactionFixture.options()
          .withSegment(ByteSize.ofKibibytes(16))
          .withCheckpointAfter(ByteSize.ofKibibytes(32));

  /** Those that must be there. */
  private final Set<String> present = new TreeSet<>();

  /** The one that is being made or dropped. */
  private @Nullable String changing;

  private int operations;
  private int halfway;
  private @Nullable AssertionError wrong;

  private static List<Keyspace> keyspaces(Store store) {
    List<Keyspace> all = new ArrayList<>();
    for (EngineKind engine : EngineKind.values()) {
      all.add(TransactionFixture.keyspace(store, engine));
    }
    return all;
  }

  @Test
  void a_cut_at_any_operation_leaves_each_whole_or_absent() throws IOException {
    MemoryFileSystem memory = new MemoryFileSystem();
    FaultFileSystem observed =
        new FaultFileSystem(
            memory,
            operation -> {
              if (operation.kind().changes() && wrong == null && changing != null) {
                operations++;
                look(memory, "before " + operation + ", number " + operations);
              }
            });
    try (Store store = StoreFixture.openInline(observed, OPTIONS, new InlineBackground())) {
      List<Keyspace> all = keyspaces(store);
      for (int turn = 0; turn < TURNS; turn++) {
        for (Keyspace keyspace : all) {
          for (int i = 0; i < KEYS; i++) {
            keyspace.put(n(i), n(turn));
          }
        }
        String name = "" + turn;
        changing = name;
        store.createSnapshot(name);
        present.add(name);
        if (turn == 1) {
          store.flush();
          present.remove("0");
          changing = "0";
          store.dropSnapshot("0");
          store.flush();
        }
        changing = null;
      }
    }
    if (wrong != null) {
      throw wrong;
    }
    int seen = halfway;
    assertTrue(operations > 100 && seen > 20, () -> operations + " operations, " + seen);
  }

  private void look(MemoryFileSystem memory, String name) {
    int mode = operations % (MODES.size() + 1);
    try {
      requireSound(
          mode == MODES.size()
              ? memory.kill()
              : memory.crash(new CrashImage(operations, MODES.get(mode))));
    } catch (AssertionError | RuntimeException e) {
      wrong = new AssertionError(name + ", mode " + mode, e);
    }
  }

  private static long images(Store store) {
    return ((OpenStore) store)
        .core().keyspaceTable().all().stream()
            .filter(each -> each.name().startsWith(OwnKeyspaces.IMAGE))
            .count();
  }

  private void requireSound(MemoryFileSystem left) {
    int engines = EngineKind.values().length;
    try (Store store = StoreFixture.openInline(left, OPTIONS, new InlineBackground())) {
      Set<String> found = new TreeSet<>();
      for (NamedSnapshot each : store.snapshots()) {
        found.add(each.name());
        requireWhole(store, each.name());
      }
      halfway += images(store) > (long) found.size() * engines ? 1 : 0;
      Set<String> others = new TreeSet<>(found);
      others.remove(changing);
      Set<String> wanted = new TreeSet<>(present);
      wanted.remove(changing);
      assertEquals(wanted, others);
      if (changing != null && present.contains(changing)) {
        assertTrue(found.contains(changing), "what was acknowledged is there");
      }
      for (Keyspace keyspace : keyspaces(store)) {
        keyspace.put(b("new"), n(1));
      }
      store.createSnapshot("new");
      assertEquals((found.size() + 1L) * engines, images(store));
    }
  }

  private static void requireWhole(Store store, String name) {
    try (Snapshot snapshot = store.snapshot(name)) {
      for (Keyspace keyspace : keyspaces(store)) {
        assertEquals(KEYS, keyspace.at(snapshot).count(), keyspace::name);
        for (int i = 0; i < KEYS; i++) {
          assertEquals(Long.parseLong(name), number(keyspace.at(snapshot), n(i)), keyspace::name);
        }
      }
    }
  }
}
