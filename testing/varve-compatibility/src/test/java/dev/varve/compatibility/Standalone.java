package dev.varve.compatibility;

import dev.varve.KeyFile;
import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.kv.ByteSize;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.sql.jdbc.VarveDataSource;
import dev.varve.sql.session.Database;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// A store that an application uses through the Java API and also serves.
final class Standalone implements Deployment, AutoCloseable {
  /// Small log segments keep the fixtures small.
  static final StoreOptions OPTIONS = StoreOptions.defaults().withSegment(ByteSize.ofKibibytes(64));

  private final Store store;
  private final Database database;
  private final VarveServer server;

  /// Takes ownership of the store.
  Standalone(Store store) {
    this(store, Deployment.config());
  }

  Standalone(Store store, ServerConfig config) {
    this.store = store;
    database = Database.on(store);
    database.register(new WordsPlugin());
    server = VarveServer.start(store, config);
  }

  /// Returns a builder for a store, which is encrypted unless `keyFile` is null.
  static StoreBuilder builder(Path directory, Path keyFile) {
    StoreBuilder builder = Varve.builder(directory);
    return keyFile == null ? builder : builder.key(KeyFile.at(keyFile));
  }

  /// Returns the problems of a deep verification of the files, tables and indexes. No other
  /// `Database` may be open on the store.
  static List<String> verify(Store store) {
    List<String> problems = new ArrayList<>(store.verify(true, ProgressListener.NONE).problems());
    try (Database database = Database.on(store)) {
      database.register(new WordsPlugin());
      var report = database.verify();
      problems.addAll(report.problems());
      problems.addAll(report.notices());
      if (report.indexes() == 0) {
        problems.add("no index was verified");
      }
    }
    return problems;
  }

  Database database() {
    return database;
  }

  @Override
  public String host() {
    return "127.0.0.1";
  }

  @Override
  public List<Integer> ports() {
    return List.of(server.port());
  }

  @Override
  public List<Integer> pgPorts() {
    return List.of(server.pgPort().orElseThrow());
  }

  /// Runs a statement through the embedded driver, and returns each value with its Java class.
  List<String> jdbc(String sql) throws SQLException {
    try (Connection connection = new VarveDataSource(database).getConnection()) {
      return SqlClient.execute(connection, sql, Standalone::describe);
    }
  }

  private static String describe(ResultSet rows, int column) throws SQLException {
    // The java.sql classes print in the JVM's zone.
    Object value =
        switch (rows.getMetaData().getColumnTypeName(column)) {
          case "date" -> rows.getObject(column, LocalDate.class);
          case "time" -> rows.getObject(column, LocalTime.class);
          case "timestamp" -> rows.getObject(column, LocalDateTime.class);
          case "timestamptz" -> rows.getObject(column, OffsetDateTime.class);
          default -> rows.getObject(column);
        };
    return switch (value) {
      case null -> "NULL";
      case byte[] bytes -> "byte[] " + Replies.text(bytes);
      case float[] floats -> "float[] " + Replies.text(Arrays.toString(floats));
      default -> value.getClass().getSimpleName() + " " + Replies.text(value.toString());
    };
  }

  List<String> java(String action) throws Exception {
    return new JavaSteps(store, database).run(action).stream().map(Replies::text).toList();
  }

  @Override
  public void close() {
    try (store;
        database) {
      server.close();
    }
  }
}
