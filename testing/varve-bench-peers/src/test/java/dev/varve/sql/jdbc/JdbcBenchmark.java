package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Compares Varve with SQLite and H2 through JDBC. `docs/benchmarks/jdbc.md` describes the method.
///
/// Without arguments it runs each product in a new JVM, `-Drounds` times in turn, and prints
/// medians. With a product's name it measures that product in this JVM.
public final class JdbcBenchmark {
  private static final int ROWS = Integer.getInteger("rows", 1_000_000);
  private static final int PASSES = Integer.getInteger("passes", 5);
  private static final int CUSTOMERS = 10_000;
  private static final int BATCH = 1000;
  private static final String[] REGIONS =
      IntStream.range(0, 50).mapToObj(i -> "region-" + i).toArray(String[]::new);

  private final String product;
  private final Connection db;

  private JdbcBenchmark(String product, Connection db) {
    this.product = product;
    this.db = db;
  }

  public static void main(String[] arguments) throws Exception {
    if (arguments.length == 0) {
      compare(List.of(System.getProperty("products", "varve,sqlite,h2").split(",", -1)));
      return;
    }
    Path directory = Files.createTempDirectory("jdbc-benchmark");
    try (Connection db = DriverManager.getConnection(url(arguments[0], directory))) {
      new JdbcBenchmark(arguments[0], db).run();
    } finally {
      try (Stream<Path> files = Files.walk(directory)) {
        for (Path file : files.toList().reversed()) {
          Files.delete(file);
        }
      }
    }
  }

  private static String url(String product, Path directory) {
    return switch (product) {
      case "sqlite" ->
          "jdbc:sqlite:"
              + directory
              + "/db?journal_mode=WAL&synchronous=FULL&cache_size=-524288&jdbc.get_generated_keys=false";
      case "h2" -> "jdbc:h2:" + directory + "/db;CACHE_SIZE=524288;OPTIMIZE_REUSE_RESULTS=0";
      default -> "jdbc:varve:" + directory + "?memory=512MiB";
    };
  }

  private static void compare(List<String> products) throws Exception {
    Map<String, Map<String, List<Double>>> times = new LinkedHashMap<>();
    Map<String, String> checksums = new HashMap<>();
    for (int round = 0; round < Integer.getInteger("rounds", 3); round++) {
      for (String product : products) {
        for (String line : fork(product)) {
          String[] fields = line.split("\t", -1);
          assertEquals(
              checksums.computeIfAbsent(fields[0], _ -> fields[2]),
              fields[2],
              product + ": " + line);
          times
              .computeIfAbsent(fields[0], _ -> new HashMap<>())
              .computeIfAbsent(product, _ -> new ArrayList<>())
              .add(Double.valueOf(fields[1]));
        }
      }
    }
    System.out.println("| ns per row | " + String.join(" | ", products) + " | speed-up |");
    times.forEach(
        (name, byProduct) -> {
          List<Double> medians =
              products.stream().map(byProduct::get).map(JdbcBenchmark::median).toList();
          double speedUp = Collections.min(medians.subList(1, medians.size())) / medians.getFirst();
          System.out.printf(
              "| %s | %s | %.2f |%n",
              name,
              medians.stream().map("%,.0f"::formatted).collect(Collectors.joining(" | ")),
              speedUp);
        });
  }

  private static List<String> fork(String product) throws Exception {
    Process child =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-Xms2g",
                "-Xmx2g",
                "--enable-native-access=ALL-UNNAMED",
                "-Drows=" + ROWS,
                "-Dpasses=" + PASSES,
                "-cp",
                System.getProperty("java.class.path"),
                JdbcBenchmark.class.getName(),
                product)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    List<String> lines = child.inputReader().lines().toList();
    assertEquals(0, child.waitFor(), product);
    return lines;
  }

  private static double median(List<Double> values) {
    return values.stream().sorted().toList().get(values.size() / 2);
  }

  private void run() throws Exception {
    execute("CREATE TABLE customers (id INTEGER PRIMARY KEY, segment VARCHAR(20))");
    db.setAutoCommit(false);
    try (PreparedStatement insert = db.prepareStatement("INSERT INTO customers VALUES (?, ?)")) {
      for (int i = 0; i < CUSTOMERS; i++) {
        insert.setInt(1, i);
        insert.setString(2, "segment-" + i % 20);
        insert.executeUpdate();
      }
    }
    measure("batched insert, new JVM", ROWS, 1, () -> insert("first_orders", ROWS, false));
    measure("batched insert", ROWS, 1, () -> insert("orders", ROWS, false));
    measure("key lookup, in a transaction", 100_000, PASSES, this::lookups);
    db.setAutoCommit(true);
    measure("key lookup, auto-commit", 100_000, PASSES, this::lookups);
    String filter = "SELECT count(*), sum(amount) FROM orders WHERE quantity < 25 AND amount > 100";
    measure("filter with aggregate, first run", ROWS, 1, () -> query(filter));
    measure("filter with aggregate", ROWS, 5, () -> query(filter));
    measure(
        "group by",
        ROWS,
        3,
        () -> query("SELECT count(*), sum(amount), region FROM orders GROUP BY region"));
    measure(
        "join",
        ROWS,
        3,
        () ->
            query(
                "SELECT count(*), sum(o.amount), c.segment FROM orders o JOIN customers c ON c.id ="
                    + " o.customer GROUP BY c.segment"));
    db.setAutoCommit(false);
    measure(
        "batched insert, random keys and an index",
        ROWS / 10,
        1,
        () -> insert("indexed_orders", ROWS / 10, true));
  }

  private static void measure(String name, int rows, int repeats, Callable<Long> work)
      throws Exception {
    List<Double> times = new ArrayList<>();
    long checksum = 0;
    for (int i = 0; i < repeats; i++) {
      long start = System.nanoTime();
      checksum += work.call();
      times.add((double) (System.nanoTime() - start) / rows);
    }
    System.out.println(name + "\t" + Math.round(median(times)) + "\t" + checksum);
  }

  private void execute(String sql) throws SQLException {
    try (Statement statement = db.createStatement()) {
      statement.execute(sql);
    }
  }

  private long insert(String table, int rows, boolean scattered) throws SQLException {
    execute(
        "CREATE TABLE "
            + table
            + " (id INTEGER PRIMARY KEY, customer INTEGER, quantity INTEGER, amount DOUBLE"
            + " PRECISION, region VARCHAR(20), note VARCHAR(40))");
    if (scattered) {
      execute("CREATE INDEX by_customer ON " + table + " (customer)");
    }
    long count = 0;
    try (PreparedStatement insert =
        db.prepareStatement("INSERT INTO " + table + " VALUES (?, ?, ?, ?, ?, ?)")) {
      for (int first = 0; first < rows; first += BATCH) {
        for (int i = first; i < first + BATCH; i++) {
          addRow(insert, scattered ? i * 0x9E3779B1 : i);
        }
        count += insert.executeBatch().length;
        db.commit();
        // H2 has no setting that syncs each commit.
        if (product.equals("h2")) {
          execute("CHECKPOINT SYNC");
        }
      }
    }
    return count;
  }

  private final SplittableRandom random = new SplittableRandom(1);

  private void addRow(PreparedStatement insert, int id) throws SQLException {
    insert.setInt(1, id);
    insert.setInt(2, random.nextInt(CUSTOMERS));
    insert.setInt(3, random.nextInt(50));
    insert.setDouble(4, random.nextInt(4000) / 4.0);
    insert.setString(5, REGIONS[random.nextInt(REGIONS.length)]);
    insert.setString(6, "order number " + id);
    insert.addBatch();
  }

  private long lookups() throws SQLException {
    long sum = 0;
    try (PreparedStatement select =
        db.prepareStatement("SELECT customer, amount, note FROM orders WHERE id = ?")) {
      for (int i = 0; i < 100_000; i++) {
        sum += lookup(select);
      }
    }
    return sum;
  }

  private long lookup(PreparedStatement select) throws SQLException {
    select.setInt(1, random.nextInt(ROWS));
    try (ResultSet row = select.executeQuery()) {
      return row.next() ? row.getInt(1) + (long) row.getDouble(2) + row.getString(3).length() : -1;
    }
  }

  private long query(String sql) throws SQLException {
    long sum = 0;
    try (PreparedStatement select = db.prepareStatement(sql);
        ResultSet rows = select.executeQuery()) {
      while (rows.next()) {
        sum += rows.getLong(1) * Math.round(4 * rows.getDouble(2));
      }
    }
    return sum;
  }
}
