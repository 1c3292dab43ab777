package dev.varve.search;

import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;

/// Embedded ArcadeDB through its SQL. Reflection keeps its 94 MB of libraries out of ordinary
/// builds.
final class ArcadePeer implements VectorBenchmark.Contender, AutoCloseable {
  private final Object database;
  private final Class<?> api = Class.forName("com.arcadedb.database.Database");
  private final Method query = api.getMethod("query", String.class, String.class, Object[].class);
  private final Method property =
      Class.forName("com.arcadedb.query.sql.executor.Result")
          .getMethod("getProperty", String.class);

  private ArcadePeer(Path directory) throws ReflectiveOperationException {
    Class<?> factory = Class.forName("com.arcadedb.database.DatabaseFactory");
    database =
        factory
            .getMethod(Files.exists(directory) ? "open" : "create")
            .invoke(factory.getConstructor(String.class).newInstance(directory.toString()));
  }

  /// Returns null if ArcadeDB is not on the class path.
  static ArcadePeer open(Path directory, List<float[]> base) throws Exception {
    try {
      ArcadePeer peer = new ArcadePeer(directory.resolve("arcade"));
      SearchBenchmark.once(directory, "arcade-build", () -> peer.load(base));
      return peer;
    } catch (ClassNotFoundException _) {
      return null;
    }
  }

  private void load(List<float[]> base) throws ReflectiveOperationException {
    command("CREATE DOCUMENT TYPE T");
    command("CREATE PROPERTY T.id INTEGER");
    command("CREATE PROPERTY T.v ARRAY_OF_FLOATS");
    for (int first = 0; first < base.size(); first += 1000) {
      api.getMethod("begin").invoke(database);
      for (int i = first; i < first + 1000; i++) {
        command("INSERT INTO T SET id = ?, v = ?", i, base.get(i));
      }
      api.getMethod("commit").invoke(database);
    }
    command("CREATE INDEX ON T (v) LSM_VECTOR METADATA {dimensions: 784, similarity: 'EUCLIDEAN'}");
    var _ = with(10).apply(base.getFirst());
  }

  private void command(String sql, Object... parameters) throws ReflectiveOperationException {
    api.getMethod("command", String.class, String.class, Object[].class)
        .invoke(database, "sql", sql, parameters);
  }

  @Override
  public Function<float[], List<Long>> with(int beam) {
    String sql = "SELECT id FROM (SELECT expand(vectorNeighbors('T[v]', ?, 10, " + beam + ")))";
    return vector -> {
      try (AutoCloseable result =
          (AutoCloseable) query.invoke(database, "sql", sql, new Object[] {vector})) {
        List<Long> ids = new ArrayList<>();
        for (Iterator<?> rows = (Iterator<?>) result; rows.hasNext(); ) {
          ids.add(((Number) property.invoke(rows.next(), "id")).longValue());
        }
        return ids;
      } catch (Exception e) {
        throw new IllegalStateException(e);
      }
    };
  }

  @Override
  public void close() throws ReflectiveOperationException {
    api.getMethod("close").invoke(database);
  }
}
