package dev.varve.sql.session;

import static dev.varve.sql.session.Scripts.outcome;
import static dev.varve.sql.session.Scripts.run;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.txn.Notification;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NotificationTest {
  private static List<String> payloads(Session session) {
    return session.takeNotifications(Duration.ZERO).stream().map(Notification::payload).toList();
  }

  @Test
  void a_listener_waits_for_a_message() {
    try (Database database = Database.inMemory();
        Session session = database.session()) {
      session.execute("LISTEN jobs").close();
      CompletableFuture<String> sender =
          CompletableFuture.supplyAsync(() -> run(database.session(), "NOTIFY jobs, 'new'"));
      List<String> payloads = new ArrayList<>();
      for (Notification each : session.takeNotifications(Duration.ofSeconds(30))) {
        payloads.add(each.payload());
      }
      assertEquals(List.of("new"), payloads);
      sender.join();
    }
  }

  @Test
  void only_committed_messages_arrive_in_order_and_once() {
    try (Database database = Database.inMemory()) {
      Session listener = database.session();
      Session sender = ToolSession.open(database);
      run(listener, "LISTEN c");
      for (String sql :
          List.of(
              "BEGIN",
              "NOTIFY c, 'a'",
              "SAVEPOINT s",
              "NOTIFY c, 'undone'",
              "ROLLBACK TO s",
              "NOTIFY other",
              "NOTIFY c, 'b'",
              "NOTIFY c, 'a'")) {
        run(sender, sql);
      }
      assertTrue(
          outcome(sender, "SELECT pg_notify('c', 'failed'), 1 / (random() * 0)::int")
              .startsWith("!22012"));
      assertEquals(List.of(), payloads(listener));
      run(sender, "COMMIT");
      assertEquals(List.of("a", "b"), payloads(listener));

      sender.execute("SELECT pg_notify('c', g::text) FROM generate_series(1, 3000) g").close();
      assertEquals(3000, payloads(listener).size());

      run(sender, "CREATE TABLE t (n int UNIQUE DEFERRABLE INITIALLY DEFERRED)");
      assertTrue(
          outcome(sender, "INSERT INTO t VALUES (1), (1) RETURNING pg_notify('c', 'lost')")
              .startsWith("!23505"));
      run(sender, "NOTIFY c, 'after'");
      assertEquals(List.of("after"), payloads(listener));
      run(listener, "DISCARD ALL");
      run(sender, "NOTIFY c");
      assertEquals(List.of(), payloads(listener));
    }
  }

  @Test
  void a_message_waits_for_its_commit_to_be_durable() {
    CompletableFuture<Void> applied = new CompletableFuture<>();
    CompletableFuture<Void> synced = new CompletableFuture<>();
    AtomicBoolean holds = new AtomicBoolean();
    try (Store store = Varve.inMemory();
        Database database =
            Database.through(
                new Storage() {
                  @Override
                  public Store store() {
                    return store;
                  }

                  @Override
                  public CompletableFuture<Void> commit(WriteBatch batch, boolean alone) {
                    CompletableFuture<Void> written = Storage.super.commit(batch, alone);
                    if (!holds.get()) {
                      return written;
                    }
                    applied.complete(null);
                    return synced;
                  }
                })) {
      Session listener = database.session();
      run(listener, "CREATE TABLE t (n int)");
      run(listener, "LISTEN c");
      holds.set(true);
      CompletableFuture<String> sender =
          CompletableFuture.supplyAsync(() ->
              run(database.session(), "INSERT INTO t VALUES (1) RETURNING pg_notify('c', 'row')"));
      applied.join();
      List<Notification> early = listener.takeNotifications(Duration.ofMillis(20));
      synced.complete(null);
      sender.join();
      assertEquals(List.of(), early);
      assertEquals(List.of("row"), payloads(listener));
    }
  }

  @Test
  @Tag("slow")
  void a_listener_that_does_not_read_is_ended_and_the_others_lose_nothing() {
    try (Database database = Database.inMemory()) {
      Session slow = database.session();
      Session reading = database.session();
      run(slow, "LISTEN c");
      run(reading, "LISTEN c");
      long rounds = database.store().options().memory().bytes() / 8 / (100 * 14_000) + 2;
      for (int i = 0; i < rounds; i++) {
        run(
            reading,
            "SELECT count(pg_notify('c', g || repeat('x', 7000))) FROM generate_series(1, 100) g");
        assertEquals(100, payloads(reading).size());
      }
      assertEquals(
          SqlState.ADMIN_SHUTDOWN, assertThrows(SqlException.class, () -> payloads(slow)).state());
      assertEquals(
          "t", run(reading, "SELECT (pg_notification_queue_usage() = 0)::text").substring(0, 1));
    }
  }
}
