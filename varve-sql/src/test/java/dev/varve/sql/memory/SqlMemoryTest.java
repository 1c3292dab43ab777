package dev.varve.sql.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.MemoryReservation;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.storage.Interrupts;
import dev.varve.sql.txn.CopyProgress;
import dev.varve.sql.type.SqlException;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Charges more than half of a budget whose rest is taken.
final class SqlMemoryTest {
  private static final long MIB = 1 << 20;

  @AutoClose
  private final Store store =
      Varve.inMemory(StoreOptions.defaults().withMemory(ByteSize.ofBytes(16 * MIB)));

  private final SqlMemory memory = new SqlMemory(store);
  private final MemoryReservation sort = store.memoryReservation();
  private final Interrupts session = new Interrupts();
  private final Interrupts other = new Interrupts();
  private final SqlMemory.Account account = memory.open(session);

  @BeforeEach
  void fill() {
    account.charge(5 * MIB);
    memory.open(other).charge(2 * MIB);
    sort.reserve(8 * MIB);
  }

  @Test
  void a_charge_waits_while_another_statement_runs() throws Exception {
    other.setWorking(true);
    FutureTask<Void> charge = new FutureTask<>(() -> account.charge(2 * MIB), null);
    Thread thread = Thread.ofPlatform().start(charge);
    while (!charge.isDone() && thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    sort.close();
    charge.get();
    assertEquals(7 * MIB, account.used());
  }

  @Test
  void the_last_of_the_limit_is_left_to_a_load_that_waits_for_its_client() throws Exception {
    sort.close();
    Interrupts loading = new Interrupts();
    loading.activity().copy(new CopyProgress(true, 1));
    SqlMemory.Account load = memory.open(loading);
    load.charge(5 * MIB);
    SqlMemory.Account late = memory.open(new Interrupts());
    FutureTask<Void> charge = new FutureTask<>(() -> late.charge(MIB / 2), null);
    Thread thread = Thread.ofPlatform().start(charge);
    while (!charge.isDone() && thread.getState() != Thread.State.TIMED_WAITING) {
      Thread.onSpinWait();
    }
    load.charge(MIB);
    assertEquals(0, late.used());
    load.charge(-6 * MIB);
    charge.get();
    assertEquals(MIB / 2, late.used());
  }

  @Test
  @Tag("slow")
  void a_charge_stops_waiting_if_the_other_statement_releases_nothing() {
    other.setWorking(true);
    long before = memory.total();
    SqlException failure = assertThrows(SqlException.class, () -> account.charge(2 * MIB));
    assertEquals("53200", failure.state().code());
    assertEquals(before, memory.total());
  }

  @Test
  void a_charge_is_rejected_at_once_if_no_other_statement_runs() {
    long before = memory.total();
    SqlException failure = assertThrows(SqlException.class, () -> account.charge(2 * MIB));
    assertEquals("53200", failure.state().code());
    assertEquals(0, account.waitNanos);
    assertEquals(before, memory.total());
  }
}
