package dev.varve.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.FreePorts;
import dev.varve.cli.Main;
import dev.varve.cli.Ran;
import dev.varve.cli.command.ExitCode;
import dev.varve.cluster.group.Waits;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sync.Sync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// Ten device processes record and sync over TLS and bad links, while they and the base's process
/// are killed and some are restored from backups.
@Tag("soak")
@Timeout(1800)
final class FleetProcessesTest {
  private static final Duration PATIENCE = Duration.ofMinutes(5);

  @TempDir Path directory;

  private final Random random = new Random(Long.getLong("varve.seed", 1));
  private final List<Device> devices = new ArrayList<>();
  private final Set<String> recorded = new TreeSet<>();
  private Process base;
  private int port;
  private int pgPort;

  /// A device's application. Its arguments are the store, its name, the port, the era and the
  /// certificate.
  static final class Recorder {
    private Recorder() {}

    static void main(String[] arguments) throws InterruptedException {
      try (Database database = Database.open(Path.of(arguments[0]));
          Session session = database.session();
          Sync sync =
              Sync.to(url(arguments[1], Integer.parseInt(arguments[2])))
                  .as(arguments[1])
                  .trust(Path.of(arguments[4]))
                  .table(Fleet.TABLES.toArray(String[]::new))
                  .open(database)) {
        sync.start();
        Random random = new Random();
        while (true) {
          Fleet.record(session, random, Long.parseLong(arguments[3]));
          Thread.sleep(500);
        }
      }
    }
  }

  private static String url(String user, int port) {
    return "postgresql://%s:secret@127.0.0.1:%d/varve".formatted(user, port);
  }

  private final class Device {
    final String name = "robot" + devices.size();
    final BadLink link = new BadLink(random.nextLong());
    Path store = directory.resolve(name);
    Path backup;
    long era;
    Process process;

    void start() throws IOException {
      process = java(Recorder.class, name, store, name, link.port(), era, certificate());
    }

    void drain() {
      link.down(false);
      List<String> line = new ArrayList<>(List.of("-d", store.toString(), "sync", "--once"));
      line.addAll(List.of("--to", url(name, link.port()), "--as", name, "--timeout", "300"));
      line.addAll(List.of("--tls-ca", certificate().toString(), "--table"));
      line.addAll(Fleet.TABLES);
      Ran ran = Ran.varve(line.toArray(String[]::new));
      assertEquals(ExitCode.DONE, ran.code(), ran::toString);
      try (Database database = Database.open(store);
          Session session = database.session()) {
        recorded.addAll(Fleet.rows(session, "'" + name + "'"));
      }
    }

    void backUpOrRestore() {
      if (backup == null) {
        backup = directory.resolve(name + "-" + era);
        assertEquals(0, Ran.varve("-d", store.toString(), "checkpoint", backup.toString()).code());
      } else {
        drain();
        store = backup;
        backup = null;
      }
      era++;
    }
  }

  private Path certificate() {
    return directory.resolve("cert.pem");
  }

  private Process java(Class<?> main, String log, Object... arguments) throws IOException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(
        List.of(main == Main.class ? "-Xmx512m" : "-Xmx128m", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-XX:+UseSerialGC", "-cp", System.getProperty("java.class.path")));
    command.add(main.getName());
    Stream.of(arguments).map(String::valueOf).forEach(command::add);
    return new ProcessBuilder(command)
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(directory.resolve(log + ".log").toFile()))
        .start();
  }

  private void startBase() throws IOException {
    base =
        java(
            Main.class,
            "base",
            "-d",
            directory.resolve("base"),
            "serve",
            "--port=" + port,
            "--pg-port=" + pgPort,
            "--http-port=off",
            "--set=login-attempts=1000",
            "--set=tls-cert=" + certificate(),
            "--set=tls-key=" + directory.resolve("key.pem"));
  }

  /// Returns the number of rows that the base has received, or -1 if it does not answer.
  private long received() {
    Ran ran =
        Ran.with(
            new byte[0],
            Map.of(),
            false,
            "--server=127.0.0.1:" + port,
            "--tls-ca=" + certificate(),
            "sql",
            "--csv",
            "SELECT coalesce(sum(received), 0) FROM varve_sync.status");
    return ran.code() == 0 ? Long.parseLong(ran.lines().getLast()) : -1;
  }

  private void kill(Process process) throws Exception {
    assertTrue(process.isAlive(), "a process has ended by itself");
    process.destroyForcibly().waitFor();
  }

  @AfterEach
  void stop() throws Exception {
    for (Device device : devices) {
      device.link.close();
      if (device.process != null) {
        device.process.destroyForcibly().waitFor();
      }
    }
    if (base != null) {
      base.destroyForcibly().waitFor();
    }
  }

  private void setUp() throws Exception {
    Fleet.createCertificate(directory);
    port = FreePorts.next();
    pgPort = FreePorts.next();
    try (Database database = Database.open(directory.resolve("base"));
        Session admin = database.session()) {
      while (devices.size() < 10) {
        Device device = new Device();
        devices.add(device);
        device.link.target = pgPort;
        device.link.delayMillis = 40;
        device.link.loss = 0.01;
        admin.execute("CREATE USER " + device.name + " PASSWORD 'secret'").close();
        for (String table : Fleet.TABLES) {
          admin.execute("SELECT sync_grant(?, ?, ?)", device.name, device.name, table).close();
        }
        try (Database own = Database.open(device.store);
            Session session = own.session()) {
          Fleet.create(session);
        }
      }
    }
    startBase();
    for (Device device : devices) {
      device.start();
    }
  }

  @Test
  void the_base_has_the_union_of_what_the_devices_recorded() throws Exception {
    setUp();
    for (int step = 1; step <= Integer.getInteger("varve.steps", 120); step++) {
      long before = received();
      long wanted = before + 300;
      assertTrue(Waits.until(PATIENCE, () -> pause() && received() > wanted), "rows arrive");
      Device device = devices.get(random.nextInt(step % 3 == 0 ? 2 : devices.size()));
      kill(device.process);
      if (step % 3 == 0) {
        device.backUpOrRestore();
      }
      device.start();
      Device offline = devices.get(random.nextInt(devices.size()));
      devices.forEach(each -> each.link.down(each == offline));
      if (step % 5 == 0) {
        kill(base);
        startBase();
      }
    }
    for (Device device : devices) {
      kill(device.process);
    }
    devices.forEach(Device::drain);
    kill(base);

    try (Database database = Database.open(directory.resolve("base"));
        Session admin = database.session()) {
      Fleet.assertExactly(recorded, Fleet.rows(admin, "device"));
      assertEquals(List.of(), database.verify().problems());
    }
    long broken = devices.stream().mapToLong(device -> device.link.broken.get()).sum();
    System.out.println(recorded.size() + " rows arrived; " + broken + " connections broke");
    assertTrue(!Files.readString(directory.resolve("base.log")).contains("Exception"));
  }

  /// Spaces out the checks, each of which is a TLS connection.
  private static boolean pause() {
    LockSupport.parkNanos(500_000_000);
    return true;
  }
}
