package dev.varve.sql.jdbc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.core.JsonParser;

/// Tests what the driver leaves in the JVM of its application.
@Tag("slow")
final class FootprintTest {
  @Test
  void memory_databases_share_their_threads() throws SQLException {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    List<Connection> open = new ArrayList<>();
    try {
      for (int i = 0; i < 50; i++) {
        open.add(DriverManager.getConnection("jdbc:varve:mem:"));
        open.getLast()
            .createStatement()
            .execute("CREATE TABLE t (id SERIAL PRIMARY KEY); INSERT INTO t DEFAULT VALUES");
      }
      Set<Thread> added = new HashSet<>(Thread.getAllStackTraces().keySet());
      added.removeIf(thread -> before.contains(thread) || !thread.getName().startsWith("varve-"));
      assertTrue(added.size() <= 6, added::toString);
    } finally {
      for (Connection connection : open) {
        connection.close();
      }
    }
  }

  /// The container runs in its own JVM, whose heap no other test affects.
  @Test
  void class_loader_of_an_undeployed_application_is_released(@TempDir Path directory)
      throws Exception {
    Path output = directory.resolve("output");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:SoftRefLRUPolicyMSPerMB=0",
                "-cp",
                System.getProperty("java.class.path"),
                Container.class.getName(),
                directory.resolve("store").toString())
            .redirectErrorStream(true)
            .redirectOutput(output.toFile())
            .start();
    try {
      assertTrue(process.waitFor(5, TimeUnit.MINUTES), "the class loader is still reachable");
      assertEquals(0, process.exitValue(), Files.readString(output));
    } finally {
      process.destroyForcibly();
    }
  }

  /// Runs an application on its own thread, and ends when the application's classes are gone.
  public static final class Container {
    private Container() {}

    public static void main(String[] arguments) throws Exception {
      WeakReference<ClassLoader> loader = deploy(arguments[0]);
      while (!loader.refersTo(null)) {
        System.gc();
        Thread.sleep(100);
      }
    }

    private static WeakReference<ClassLoader> deploy(String directory) throws Exception {
      List<URL> path = new ArrayList<>();
      // Other drivers on the test class path would keep the loader.
      for (Class<?> type :
          List.of(Container.class, VarveDriver.class, Varve.class, JsonParser.class)) {
        path.add(type.getProtectionDomain().getCodeSource().getLocation());
      }
      try (URLClassLoader loader =
          new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
        Object application =
            loader
                .loadClass(Application.class.getName())
                .getConstructor(String.class)
                .newInstance(directory);
        Object _ = ((Callable<?>) application).call();
        return new WeakReference<>(loader);
      }
    }
  }

  /// Uses two databases, and deregisters the driver as a container would.
  public record Application(String directory) implements Callable<Boolean> {
    @Override
    public Boolean call() throws SQLException {
      for (String location : List.of("mem:", directory)) {
        try (Connection db = new VarveDriver().connect("jdbc:varve:" + location, new Properties());
            Statement statement = db.createStatement()) {
          statement.execute(
              "CREATE TABLE t (id INT PRIMARY KEY, s TEXT, j JSON); INSERT INTO t SELECT n,"
                  + " md5(n::text), '[1]' FROM generate_series(1, 20000) n; SELECT s, max(j ->> 0),"
                  + " now() FROM t GROUP BY s ORDER BY s");
        }
      }
      for (Driver driver : DriverManager.drivers().toList()) {
        if (driver instanceof VarveDriver) {
          DriverManager.deregisterDriver(driver);
        }
      }
      return true;
    }
  }
}
