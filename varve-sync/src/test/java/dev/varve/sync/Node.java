package dev.varve.sync;

import dev.varve.Varve;
import dev.varve.fs.CrashImage;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Durability;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.storage.RetentionClock;
import dev.varve.sql.storage.Storage;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.Values;
import dev.varve.sync.device.Link;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/// A device or a base whose files are in memory, so that it can be killed, copied and restored.
final class Node implements AutoCloseable {
  private MemoryFileSystem files = new MemoryFileSystem();
  private final StoreOptions options;
  private RetentionClock clock = System::currentTimeMillis;
  Store store;
  Database database;
  Session session;

  Node() {
    this(Durability.GROUP);
  }

  Node(Durability durability) {
    options = StoreOptions.defaults().withDurability(durability);
    open();
  }

  Node(RetentionClock clock, StoreOptions options) {
    this.clock = clock;
    this.options = options;
    open();
  }

  private record Timed(Store store, RetentionClock clock) implements Storage {}

  /// Creates a base on a database that cannot be restarted.
  Node(Database running) {
    options = StoreOptions.defaults();
    database = running;
    store = running.store();
    session = running.session();
  }

  private void open() {
    store = Varve.builder(Path.of("/store")).options(options).fileSystem(files).open();
    database = Database.through(new Timed(store, clock));
    session = database.session();
  }

  /// Copies the files while the node runs.
  MemoryFileSystem backUp() {
    return files.kill();
  }

  /// Continues from what a kill would leave.
  void restart() {
    start(files.kill());
  }

  /// Continues from what was synced.
  void cutPower() {
    start(files.crash(new CrashImage(1, CrashImage.Mode.SYNCED_ONLY)));
  }

  /// Starts on a copy of a backup.
  void restore(MemoryFileSystem backup) {
    start(backup.kill());
  }

  private void start(MemoryFileSystem image) {
    close();
    files = image;
    open();
  }

  void run(String... statements) {
    for (String sql : statements) {
      var _ = rows(sql);
    }
  }

  /// Returns each row as text.
  List<String> rows(String sql, Object... parameters) {
    try (SqlResult result = session.execute(sql, parameters)) {
      return result.toList().stream()
          .map(row ->
              row.stream()
                  .map(value -> value == null ? "null" : Values.toText(Values.of(value)))
                  .collect(Collectors.joining("|")))
          .toList();
    }
  }

  long number(String sql) {
    return Long.parseLong(rows(sql).getFirst());
  }

  /// Passes a message to this base as a role.
  byte[] receive(String role, byte[] message) throws SQLException {
    try (Session connection = database.session()) {
      connection.execute("SET ROLE " + role).close();
      try (SqlResult reply = connection.execute("SELECT sync_receive(?)", message)) {
        return (byte[]) reply.next()[0];
      }
    } catch (SqlException e) {
      throw new SQLException(e.reason(), e.code(), e);
    }
  }

  /// A link that calls a function.
  interface Direct extends Link {
    @Override
    default void disconnect() {}

    @Override
    default void close() {}
  }

  static Sync.Builder builder(String device, String... tables) {
    return Sync.to("postgresql://nobody@127.0.0.1/varve")
        .as(device)
        .table(tables)
        .interval(Duration.ofMillis(1));
  }

  Sync open(Sync.Builder builder, Direct link) {
    return builder.open(database, () -> link);
  }

  List<TableStatus> syncTo(Node base, Sync.Builder builder) {
    try (Sync sync = open(builder, message -> base.receive("NONE", message))) {
      return sync.once();
    }
  }

  @Override
  public void close() {
    database.close();
    store.close();
  }
}
