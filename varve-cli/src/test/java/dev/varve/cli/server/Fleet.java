package dev.varve.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;

/// What simulated devices record, in a table of each kind that sync tells apart.
final class Fleet {
  static final List<String> TABLES = List.of("imu", "seen", "log", "state");

  private Fleet() {}

  static void create(Session session) {
    for (String sql :
        List.of(
            "CREATE TABLE imu (n BIGINT, v TEXT, ts TIMESTAMPTZ) TIMESERIES(ts)",
            "CREATE TABLE seen (n BIGINT, v TEXT, ts TIMESTAMPTZ, id BIGSERIAL PRIMARY KEY)",
            "CREATE TABLE log (n BIGINT, v TEXT, ts TIMESTAMPTZ)",
            "CREATE TABLE state (n BIGINT PRIMARY KEY, v TEXT, ts TIMESTAMPTZ)")) {
      session.execute(sql).close();
    }
  }

  /// Commits some rows to a table, and may update and delete some.
  ///
  /// @param era the numbers of the new rows start with it, and only such rows change
  static void record(Session session, Random random, long era) {
    String table = TABLES.get(random.nextInt(TABLES.size()));
    long first = era << 48;
    session.begin();
    for (int left = random.nextInt(table.equals("imu") ? 100 : 10); left >= 0; left--) {
      Instant time = Instant.ofEpochSecond(random.nextInt(100_000));
      long n = first + random.nextLong(1L << 48);
      session.execute("INSERT INTO " + table + " (n, v, ts) VALUES (?, 'new', ?)", n, time).close();
    }
    String some = " WHERE n >= " + first + " AND n % 23 = ?";
    switch (random.nextInt(6)) {
      case 0 -> session.execute("DELETE FROM " + table + some, random.nextInt(23)).close();
      case 1 ->
          session
              .execute("UPDATE " + table + " SET v = v || '+'" + some, random.nextInt(23))
              .close();
      case 2 ->
          session
              .execute(
                  "UPDATE " + table + " SET ts = ts - INTERVAL '1 hour'" + some, random.nextInt(23))
              .close();
      default -> {}
    }
    session.commit();
  }

  /// Lists all rows. `device` is SQL text.
  static List<String> rows(Session session, String device) {
    List<String> rows = new ArrayList<>();
    for (String table : TABLES) {
      try (SqlResult result = session.execute("SELECT " + device + ", n, v, ts FROM " + table)) {
        result.toList().forEach(row -> rows.add(table + row));
      }
    }
    return rows;
  }

  static void assertExactly(Set<String> recorded, List<String> received) {
    Set<String> missing = new TreeSet<>(recorded);
    List<String> extra = received.stream().filter(row -> !missing.remove(row)).limit(20).toList();
    assertEquals(List.of(), extra, "repeated, outdated or deleted rows");
    assertEquals(List.of(), missing.stream().limit(20).toList(), "missing rows");
  }

  /// Writes `cert.pem` and `key.pem` for the address 127.0.0.1.
  static void createCertificate(Path directory) throws Exception {
    Files.createDirectories(directory);
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
    command.addAll(List.of("-genkeypair", "-keyalg", "EC", "-alias", "a", "-dname", "CN=base"));
    command.addAll(
        List.of("-ext", "san=ip:127.0.0.1", "-keystore", "keys", "-storepass", "unused"));
    new ProcessBuilder(command).directory(directory.toFile()).start().waitFor();
    char[] password = "unused".toCharArray();
    KeyStore keys = KeyStore.getInstance(directory.resolve("keys").toFile(), password);
    write(directory.resolve("cert.pem"), "CERTIFICATE", keys.getCertificate("a").getEncoded());
    write(directory.resolve("key.pem"), "PRIVATE KEY", keys.getKey("a", password).getEncoded());
  }

  private static void write(Path file, String kind, byte[] contents) throws Exception {
    String text = Base64.getMimeEncoder().encodeToString(contents);
    Files.writeString(
        file, "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n".formatted(kind, text));
  }
}
