package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cluster.group.Tuning;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the job in the manual with `spark-submit` from the `PATH`.
@Tag("acceptance")
final class SparkTest {
  private static final List<String> DATA =
      List.of(
          "CREATE TABLE products (id int PRIMARY KEY, name text, price numeric(8, 2)) DISTRIBUTE BY"
              + " (id)",
          "CREATE TABLE orders (customer text, n int, product int, quantity int, placed"
              + " timestamptz, PRIMARY KEY (customer, n)) DISTRIBUTE BY (customer)",
          "INSERT INTO products SELECT i, nullif('größe ''' || i % 9, 'größe ''0'), i * 1.25 FROM"
              + " generate_series(1, 200) i",
          "INSERT INTO orders SELECT 'c' || i % 331, i, nullif(i * 7 % 230, 5), i % 4,"
              + " to_timestamp(1700000000 + i * 1.5) FROM generate_series(1, 3000) i");
  private static final String JOIN =
      "(SELECT customer, placed, name, quantity * price AS total FROM orders JOIN products ON"
          + " product = id WHERE quantity > 1) joined";
  private static final String ROWS =
      "SELECT concat_ws('|', customer, placed, name, total) FROM %s ORDER BY placed";

  @TempDir Path root;

  @Test
  void spark_joins_two_distributed_tables_as_one_store_does() throws Exception {
    String expected;
    try (Store store = Varve.inMemory();
        VarveServer server =
            VarveServer.start(
                store,
                ServerConfig.defaults()
                    .with("port", "0")
                    .with("http-port", "off")
                    .with("pg-port", "0"));
        Connection alone =
            DriverManager.getConnection(TableBackupTest.url(server.pgPort().orElseThrow()))) {
      for (String statement : DATA) {
        SqlNodes.run(alone, statement);
      }
      expected = SqlNodes.run(alone, ROWS.formatted(JOIN));
    }
    assertTrue(expected.split(",", -1).length > 1000, expected);

    Tuning patient =
        new Tuning(Duration.ofSeconds(3), Duration.ofSeconds(6), ByteSize.ofBytes(4 << 20));
    try (TestCluster cluster = new TestCluster(root, patient)) {
      cluster.memory = "96MiB";
      cluster.sql = true;
      cluster.add(0, false);
      cluster.add(1, false);
      cluster.awaitHealthy(2);
      cluster.rebalance("SHARDS 2 REPLICAS 1");
      DATA.forEach(statement -> TableBackupTest.sql(cluster, statement));
      cluster.awaitBalanced();
      try (Connection connection = TableBackupTest.connect(cluster, 0)) {
        SqlNodes.run(connection, "SET max_cross_shard_join_size = 0");
        SQLException refusal =
            assertThrows(SQLException.class, () -> SqlNodes.run(connection, ROWS.formatted(JOIN)));
        assertEquals("54000", refusal.getSQLState());
      }

      submit(TableBackupTest.url(cluster.node(1).pgPort().orElseThrow()));
      assertEquals(expected, TableBackupTest.sql(cluster, ROWS.formatted("sales")));
    }
  }

  private void submit(String url) throws Exception {
    String job =
        Pattern.compile("```python\n(.*?)```", Pattern.DOTALL)
            .matcher(Files.readString(Path.of("../docs/integrations/spark.md")))
            .results()
            .map(block -> block.group(1))
            .collect(Collectors.joining());
    Path driver =
        Path.of(
            org.postgresql.Driver.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
    Path log = root.resolve("spark.log");
    Process spark =
        new ProcessBuilder(
                "spark-submit",
                "--master=local[2]",
                "--driver-class-path=" + driver,
                "--driver-java-options=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC",
                "--conf=spark.driver.host=" + Nodes.HOST,
                "--conf=spark.ui.enabled=false",
                "--conf=spark.sql.shuffle.partitions=2",
                Files.writeString(root.resolve("job.py"), job).toString(),
                url)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      assertTrue(spark.waitFor(Nodes.PATIENCE.multipliedBy(2)), "Spark has not finished");
      assertEquals(0, spark.exitValue(), Files.readString(log));
    } finally {
      spark.descendants().forEach(ProcessHandle::destroyForcibly);
      spark.destroyForcibly();
    }
  }
}
