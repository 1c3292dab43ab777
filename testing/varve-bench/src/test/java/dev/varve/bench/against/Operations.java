package dev.varve.bench.against;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.sql.jdbc.VarveDataSource;
import dev.varve.sql.session.Database;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.IntStream;

/// Fills a store for a workload, and returns its operation. It uses only released classes, so that
/// it runs on other commits. Everything stays open until the process ends.
final class Operations {
  private static final int ROWS = 100_000;
  private static final int BATCH = 100;
  private static final String ENGINE =
      Optional.ofNullable(System.getProperty("engine"))
          .map(" WITH (engine = %s)"::formatted)
          .orElse("");

  interface Operation {
    /// @param number counts the calls from 0
    void run(int number) throws Exception;
  }

  private final Store store;
  private final SplittableRandom random = new SplittableRandom(1);
  private WriteBatch batch = new WriteBatch();
  private Connection oldReader;

  Operations(Store store) {
    this.store = store;
  }

  Operation put(EngineKind engine) {
    Keyspace keyspace = filled(engine);
    return number -> put(keyspace, random.nextInt(ROWS), number);
  }

  private void put(Keyspace keyspace, int key, int number) {
    batch.put(keyspace, key(key), bytes(100));
    if (number % 1000 == 999) {
      store.write(batch);
      batch = new WriteBatch();
    }
  }

  Operation get(EngineKind engine) {
    Keyspace keyspace = filled(engine);
    return _ -> expect(100, keyspace.get(key(random.nextInt(ROWS))).length);
  }

  private Keyspace filled(EngineKind engine) {
    Keyspace keyspace = store.keyspace("data", KeyspaceOptions.of(engine));
    IntStream.range(0, ROWS).forEach(key -> put(keyspace, key, key));
    return keyspace;
  }

  Operation select(String sql, int rows) throws SQLException {
    PreparedStatement query = withAccounts(embedded()).prepareStatement(sql);
    return _ -> {
      query.setInt(1, random.nextInt(ROWS));
      expect(rows, read(query));
    };
  }

  Operation update() throws SQLException {
    Connection db = withAccounts(embedded());
    db.setAutoCommit(false);
    var update = db.prepareStatement("UPDATE accounts SET balance = balance + 1 WHERE id = ?");
    return number -> {
      update.setInt(1, random.nextInt(ROWS));
      expect(1, update.executeUpdate());
      if (endsBatch(number)) {
        db.commit();
      }
    };
  }

  Operation updateHotRow() throws SQLException {
    Connection db = withAccounts(embedded());
    keepSnapshot("accounts");
    var update = db.prepareStatement("UPDATE accounts SET balance = balance + 1 WHERE id = ?");
    PreparedStatement query = db.prepareStatement("SELECT balance FROM accounts WHERE id < 4");
    return number -> {
      update.setInt(1, number % 4);
      expect(1, update.executeUpdate());
      expect(4, read(query));
    };
  }

  Operation queue() throws SQLException {
    Connection db = embedded();
    execute(
        db, "CREATE TABLE jobs (id serial PRIMARY KEY, name bytea UNIQUE, body bytea)" + ENGINE);
    execute(db, "INSERT INTO jobs (body) SELECT '' FROM generate_series(1, 100)");
    keepSnapshot("jobs");
    PreparedStatement add = db.prepareStatement("INSERT INTO jobs (name, body) VALUES (?, ?)");
    PreparedStatement take =
        db.prepareStatement(
            "DELETE FROM jobs WHERE id = (SELECT id FROM jobs ORDER BY id LIMIT 1 FOR UPDATE SKIP"
                + " LOCKED)");
    return _ -> {
      add.setBytes(1, bytes(16));
      add.setBytes(2, bytes(100));
      add.executeUpdate();
      expect(1, take.executeUpdate());
    };
  }

  private void keepSnapshot(String table) throws SQLException {
    oldReader = embedded();
    oldReader.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ);
    oldReader.setAutoCommit(false);
    execute(oldReader, "SELECT count(*) FROM " + table);
  }

  Operation cloneForTest() throws SQLException {
    withAccounts(embedded()).close();
    Database template = Database.on(store);
    return _ -> {
      try (Database clone = template.openClone();
          Connection db = new VarveDataSource(clone).getConnection()) {
        execute(db, "UPDATE accounts SET balance = 1 WHERE id = 7");
      }
    };
  }

  Operation insertWithRandomKeys() throws SQLException {
    Connection db = embedded();
    execute(db, "CREATE TABLE events (id uuid PRIMARY KEY, owner int, body bytea)");
    execute(db, "CREATE INDEX ON events (owner)");
    PreparedStatement insert = db.prepareStatement("INSERT INTO events VALUES (?, ?, ?)");
    db.setAutoCommit(false);
    return number -> {
      insert.setObject(1, new UUID(random.nextLong(), random.nextLong()));
      insert.setInt(2, random.nextInt(ROWS));
      insert.setBytes(3, bytes(300));
      add(insert, endsBatch(number));
    };
  }

  Operation insertReadings() throws SQLException {
    Connection db = embedded();
    execute(db, "CREATE TABLE readings (ts timestamp, joint int, angle float8) TIMESERIES(ts)");
    PreparedStatement insert = db.prepareStatement("INSERT INTO readings VALUES (?, ?, ?)");
    db.setAutoCommit(false);
    LocalDateTime start = LocalDateTime.of(2026, 1, 1, 0, 0);
    return number -> {
      insert.setObject(1, start.plusNanos(number * 1_000_000L));
      insert.setInt(2, number % 6);
      insert.setDouble(3, random.nextDouble());
      add(insert, number % 1000 == 999);
    };
  }

  Operation joinAndGroup() throws SQLException {
    Connection db = embedded();
    execute(
        db,
        "CREATE TABLE shops AS SELECT g AS id, 'r' || g % 10 AS region FROM generate_series(0, 999)"
            + " g");
    execute(db, "CREATE TABLE sales (shop int, cents int) WITH (engine = columnar)");
    execute(
        db, "INSERT INTO sales SELECT g % 1000, g * 31 % 9973 FROM generate_series(1, 500000) g");
    PreparedStatement query =
        db.prepareStatement(
            "SELECT sum(cents) FROM sales JOIN shops ON id = shop WHERE cents > ? GROUP BY region");
    return _ -> {
      query.setInt(1, random.nextInt(5000));
      expect(10, read(query));
    };
  }

  Operation transferOnPort() throws SQLException {
    String url = "jdbc:postgresql://127.0.0.1:" + serve().pgPort().orElseThrow() + "/varve";
    Connection db = withAccounts(DriverManager.getConnection(url, "default", ""));
    execute(db, "CREATE TABLE history (account int)");
    db.setAutoCommit(false);
    List<PreparedStatement> statements =
        List.of(
            db.prepareStatement("UPDATE accounts SET balance = balance + 1 WHERE id = ?"),
            db.prepareStatement("SELECT balance FROM accounts WHERE id = ?"),
            db.prepareStatement("INSERT INTO history VALUES (?)"));
    return _ -> {
      int account = random.nextInt(ROWS);
      for (PreparedStatement statement : statements) {
        statement.setInt(1, account);
        statement.execute();
      }
      db.commit();
    };
  }

  Operation redisCommand() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), serve().port());
    BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    List<String> commands =
        List.of("SET s# value-#", "GET s#", "HINCRBY h# f 1", "RPUSH queue #", "LPOP queue");
    StringBuilder pipeline = new StringBuilder();
    return number -> {
      String command = commands.get(number % commands.size());
      pipeline.append(command.replace("#", "" + random.nextInt(ROWS))).append("\r\n");
      if (endsBatch(number)) {
        socket.getOutputStream().write((pipeline + "PING\r\n").getBytes(UTF_8));
        pipeline.setLength(0);
        for (String line = in.readLine(); !line.equals("+PONG"); line = in.readLine()) {
          if (line.startsWith("-")) {
            throw new IOException(line);
          }
        }
      }
    };
  }

  private VarveServer serve() {
    return VarveServer.start(
        store,
        ServerConfig.defaults().with("port", "0").with("pg-port", "0").with("http-port", "off"));
  }

  private Connection embedded() throws SQLException {
    return new VarveDataSource(Database.on(store)).getConnection();
  }

  private static Connection withAccounts(Connection db) throws SQLException {
    execute(
        db,
        "CREATE TABLE accounts (id int PRIMARY KEY, branch int, balance int, note text)" + ENGINE);
    execute(
        db,
        "INSERT INTO accounts SELECT g, g %% 5000, 0, repeat(md5(g::text), 3) FROM generate_series(0, %d) g"
            .formatted(ROWS - 1));
    execute(db, "CREATE INDEX ON accounts (branch)");
    return db;
  }

  private static void execute(Connection db, String sql) throws SQLException {
    try (Statement statement = db.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void add(PreparedStatement insert, boolean commits) throws SQLException {
    insert.addBatch();
    if (commits) {
      insert.executeBatch();
      insert.getConnection().commit();
    }
  }

  private static int read(PreparedStatement query) throws SQLException {
    int count = 0;
    try (ResultSet rows = query.executeQuery()) {
      while (rows.next() && rows.getObject(1) != null) {
        count++;
      }
    }
    return count;
  }

  private static boolean endsBatch(int number) {
    return number % BATCH == BATCH - 1;
  }

  private static byte[] key(int number) {
    return ByteBuffer.allocate(16).putInt(12, number).array();
  }

  private byte[] bytes(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  private static void expect(int expected, int found) {
    if (expected != found) {
      throw new IllegalStateException("expected " + expected + ", found " + found);
    }
  }
}
