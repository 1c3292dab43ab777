package dev.varve.store;

import static dev.varve.store.TransactionFixture.b;
import static dev.varve.store.TransactionFixture.n;
import static dev.varve.store.TransactionFixture.number;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.InlineBackground;
import dev.varve.fs.CrashImage;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.LockResult;
import dev.varve.kv.PreparedTransaction;
import dev.varve.kv.Resolution;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.Transaction;
import dev.varve.kv.TransactionOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// A power cut or a kill at any operation of the file system finds each transaction prepared,
/// resolved or not there, in every engine alike, and never less than was acknowledged.
@Tag("slow")
final class PreparedCrashTest {
  private static final int TRANSACTIONS = 3;
  private static final List<CrashImage.Mode> MODES = List.of(CrashImage.Mode.values());

  /** What may be found of a transaction. */
  private enum State {
    ABSENT,
    PREPARED,
    COMMITTED,
    ROLLED_BACK
  }

  private final List<State> acknowledged = new ArrayList<>();

  /** What the last transaction is becoming, or is. */
  private State next = State.ABSENT;

  private int operations;
  private @Nullable AssertionError wrong;

  private static StoreOptions options(Durability durability) {
    return TransactionFixture.options()
        .withDurability(durability)
        .withSegment(ByteSize.ofKibibytes(8))
        .withCheckpointAfter(ByteSize.ofKibibytes(16));
  }

  @ParameterizedTest
  @EnumSource(
      value = Durability.class,
      names = {"NONE", "GROUP"})
  void a_cut_at_any_operation_finds_each_prepared_or_resolved(Durability durability)
      throws IOException {
    MemoryFileSystem memory = new MemoryFileSystem();
    FaultFileSystem observed =
        new FaultFileSystem(
            memory,
            operation -> {
              if (operation.kind().changes() && wrong == null && !acknowledged.isEmpty()) {
                operations++;
                look(memory, durability, "before " + operation + ", number " + operations);
              }
            });
    try (Store store =
        StoreFixture.openInline(observed, options(durability), new InlineBackground())) {
      List<Keyspace> all = keyspaces(store);
      store.sync();
      for (int i = 0; i < TRANSACTIONS; i++) {
        acknowledged.add(State.ABSENT);
        next = State.PREPARED;
        prepare(store, all, i);
        acknowledged.set(i, State.PREPARED);
        if (i % 2 == 0) {
          store.flush();
        }
        boolean commits = i % 3 != 1;
        next = commits ? State.COMMITTED : State.ROLLED_BACK;
        Resolution _ = commits ? store.commitPrepared("" + i) : store.rollbackPrepared("" + i);
        acknowledged.set(i, next);
        if (i % 3 == 0) {
          store.flush();
        }
      }
    }
    if (wrong != null) {
      throw wrong;
    }
    assertTrue(operations > 50, () -> operations + " operations");
  }

  private static List<Keyspace> keyspaces(Store store) {
    List<Keyspace> all = new ArrayList<>();
    for (EngineKind engine : EngineKind.values()) {
      all.add(TransactionFixture.keyspace(store, engine));
    }
    return all;
  }

  private static void prepare(Store store, List<Keyspace> all, int id) {
    Transaction tx = store.begin(Isolation.SERIALIZABLE);
    for (Keyspace keyspace : all) {
      assertEquals(-1, number(tx.view(keyspace), n(id)));
      tx.put(keyspace, n(id), n(id)).put(keyspace, b("filler"), new byte[700]);
    }
    tx.prepare("" + id);
  }

  private void look(MemoryFileSystem memory, Durability durability, String name) {
    try {
      for (int mode = -1; mode < MODES.size(); mode++) {
        MemoryFileSystem left =
            mode < 0 ? memory.kill() : memory.crash(new CrashImage(operations, MODES.get(mode)));
        requireSound(left, durability);
      }
    } catch (AssertionError | RuntimeException e) {
      wrong = new AssertionError(name, e);
    }
  }

  private void requireSound(MemoryFileSystem left, Durability durability) {
    try (Store store = StoreFixture.openInline(left, options(durability), new InlineBackground())) {
      List<Keyspace> all = keyspaces(store);
      Set<String> prepared = new TreeSet<>();
      for (PreparedTransaction each : store.preparedTransactions()) {
        prepared.add(each.id());
      }
      for (int i = 0; i < acknowledged.size(); i++) {
        State found = prepared.contains("" + i) ? State.PREPARED : resolved(store, i);
        boolean last = i == acknowledged.size() - 1;
        assertTrue(
            found == acknowledged.get(i) || (last && found == next),
            i + " is " + found + ", acknowledged was " + acknowledged.get(i));
        requireWrites(all, i, found == State.COMMITTED);
        if (found == State.PREPARED) {
          requireHeld(store, all, i);
          assertEquals(Resolution.COMMITTED, store.commitPrepared("" + i));
          requireWrites(all, i, true);
        }
      }
    }
  }

  private static State resolved(Store store, int id) {
    return switch (store.commitPrepared("" + id)) {
      case UNKNOWN -> State.ABSENT;
      case COMMITTED -> State.COMMITTED;
      case ROLLED_BACK -> State.ROLLED_BACK;
    };
  }

  private static void requireWrites(List<Keyspace> all, int id, boolean committed) {
    for (Keyspace keyspace : all) {
      assertEquals(committed ? id : -1, number(keyspace, n(id)), keyspace::name);
    }
  }

  private static void requireHeld(Store store, List<Keyspace> all, int id) {
    TransactionOptions hasty =
        TransactionOptions.of(Isolation.SNAPSHOT).withLockTimeout(Duration.ZERO);
    try (Transaction other = store.begin(hasty)) {
      for (Keyspace keyspace : all) {
        assertInstanceOf(LockResult.TimedOut.class, other.tryGetForUpdate(keyspace, n(id)));
      }
    }
  }
}
