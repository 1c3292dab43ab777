package dev.varve.sql.jdbc;

import java.io.File;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Compares the costs that a test suite pays with H2's: start-up, and many databases in memory.
/// Each round runs in a new JVM without options, with only that product on the class path.
public final class FirstMinuteBenchmark {
  private static final int DATABASES = 200;
  private static final List<String> RESULTS =
      List.of(
          "CPU ms from JVM start through the first queries",
          "CPU ms to open and close 200 empty databases",
          "CPU ms for 200 databases with a table and a row",
          "threads added by those 200");

  private FirstMinuteBenchmark() {}

  public static void main(String[] arguments) throws Exception {
    List<String[]> varve = new ArrayList<>();
    List<String[]> h2 = new ArrayList<>();
    for (int round = 0; round < Integer.getInteger("rounds", 5); round++) {
      varve.add(
          fork(
              "jdbc:varve:mem:",
              "dev.varve.Varve",
              "dev.varve.sql.jdbc.VarveDriver",
              "tools.jackson.core.JsonParser"));
      h2.add(fork("jdbc:h2:mem:", "org.h2.Driver"));
    }
    System.out.println("| | Varve | H2 |");
    for (int i = 0; i < RESULTS.size(); i++) {
      System.out.printf("| %s | %,d | %,d |%n", RESULTS.get(i), median(varve, i), median(h2, i));
    }
  }

  private static long median(List<String[]> rounds, int result) {
    return rounds.stream()
        .map(round -> Long.valueOf(round[result]))
        .sorted()
        .toList()
        .get(rounds.size() / 2);
  }

  private static String[] fork(String prefix, String... classes) throws Exception {
    List<String> path = new ArrayList<>();
    for (String name :
        Stream.concat(Stream.of(classes), Stream.of(Round.class.getName())).toList()) {
      path.add(
          Path.of(Class.forName(name).getProtectionDomain().getCodeSource().getLocation().toURI())
              .toString());
    }
    Process child =
        new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-cp",
                String.join(File.pathSeparator, path),
                Round.class.getName(),
                prefix)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (child.waitFor() != 0) {
      throw new IllegalStateException(prefix + " failed");
    }
    return output.lines().toArray(String[]::new);
  }

  /// Prints one line for each result.
  public static final class Round {
    private Round() {}

    public static void main(String[] arguments) throws SQLException {
      try (Connection db = DriverManager.getConnection(arguments[0] + "first");
          Statement statement = db.createStatement()) {
        fill(db);
        for (String query :
            List.of("SELECT id FROM t WHERE name = 'a'", "SELECT count(*) FROM t")) {
          try (ResultSet rows = statement.executeQuery(query)) {
            if (!rows.next() || rows.getInt(1) != 1) {
              throw new IllegalStateException("wrong result of " + query);
            }
          }
        }
      }
      long started = cpuMillis();
      int _ = openAndClose(arguments[0], false);
      long opened = cpuMillis();
      int threads = openAndClose(arguments[0], true);
      long filled = cpuMillis();
      List.of(started, opened - started, filled - opened, threads).forEach(System.out::println);
    }

    private static void fill(Connection db) throws SQLException {
      try (Statement statement = db.createStatement()) {
        statement.execute("CREATE TABLE t (id INT PRIMARY KEY, name VARCHAR(50))");
      }
      try (PreparedStatement insert = db.prepareStatement("INSERT INTO t VALUES (1, ?)")) {
        insert.setString(1, "a");
        insert.executeUpdate();
      }
    }

    /// Returns the number of threads that the open databases added.
    private static int openAndClose(String prefix, boolean fills) throws SQLException {
      int before = Thread.getAllStackTraces().size();
      List<Connection> open = new ArrayList<>();
      for (int i = 0; i < DATABASES; i++) {
        open.add(DriverManager.getConnection(prefix + i));
        if (fills) {
          fill(open.getLast());
        }
      }
      int added = Thread.getAllStackTraces().size() - before;
      for (Connection db : open) {
        db.close();
      }
      return added;
    }

    private static long cpuMillis() {
      return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toMillis();
    }
  }
}
