package dev.varve.cli.server;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sync.Sync;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Ten devices sync over bad links while they and their base are killed. A kill here cuts the links
/// and starts anew on a copy of the files; [FleetProcessesTest] kills real processes.
@Timeout(600)
@Tag("slow")
final class FleetTest {
  private static final long SEED = Long.getLong("varve.seed", 1);

  private final Random random = new Random(SEED);
  private final Logger log = Logger.getLogger(Sync.class.getName());
  private final Set<String> recorded = new TreeSet<>();
  private final List<Device> devices = IntStream.range(0, 10).mapToObj(Device::new).toList();
  private MemoryFileSystem baseFiles = new MemoryFileSystem();
  private Store baseStore;
  private VarveServer base;

  private static Store open(MemoryFileSystem files) {
    return Varve.builder(Path.of("/store")).fileSystem(files).open();
  }

  private final class Device {
    final String name;
    final BadLink link;
    MemoryFileSystem files = new MemoryFileSystem();
    MemoryFileSystem backup;
    Database database = Database.owning(open(files));
    Session session = database.session();
    Sync sync;
    long era;

    Device(int number) {
      name = "robot" + number;
      link = new BadLink(SEED + number);
      link.delayMillis = 2;
      link.loss = 0.02;
      Fleet.create(session);
    }

    void start() {
      sync =
          Sync.to("postgresql://" + name + "@127.0.0.1:" + link.port() + "/varve")
              .as(name)
              .table(Fleet.TABLES.toArray(String[]::new))
              .interval(Duration.ofMillis(20))
              .timeout(Duration.ofMinutes(2))
              .open(database);
      sync.start();
    }

    void stop() {
      sync.close();
      database.close();
    }

    void restart(MemoryFileSystem from) {
      link.down(true);
      files = from.kill();
      stop();
      link.down(false);
      database = Database.owning(open(files));
      session = database.session();
      start();
    }

    /// Delivers everything, so that a restore loses nothing that the base should have.
    void drain() {
      link.down(false);
      sync.once();
      recorded.addAll(Fleet.rows(session, "'" + name + "'"));
    }
  }

  private void startBase() {
    baseStore = open(baseFiles);
    ServerConfig config =
        ServerConfig.defaults().with("port", "0").with("pg-port", "0").with("http-port", "off");
    base = VarveServer.start(baseStore, config);
    devices.forEach(device -> device.link.target = base.pgPort().orElseThrow());
  }

  private void killBase() {
    devices.forEach(device -> device.link.down(true));
    baseFiles = baseFiles.kill();
    base.close();
    baseStore.close();
    startBase();
    devices.forEach(device -> device.link.down(false));
  }

  @AfterEach
  void stop() throws IOException {
    for (Device device : devices) {
      device.stop();
      device.link.close();
    }
    base.close();
    baseStore.close();
    log.setFilter(null);
  }

  @Test
  void the_base_has_the_union_of_what_the_devices_recorded() {
    log.setFilter(_ -> false);
    startBase();
    try (Database database = Database.on(baseStore);
        Session admin = database.session()) {
      for (Device device : devices) {
        admin.execute("CREATE USER " + device.name).close();
        admin
            .execute(
                "SELECT sync_grant(?, ?, 'imu', 'seen', 'log', 'state')", device.name, device.name)
            .close();
      }
    }
    devices.forEach(Device::start);

    for (int step = 1; step <= Integer.getInteger("varve.steps", 100); step++) {
      Device device = devices.get(random.nextInt(devices.size()));
      Fleet.record(device.session, random, device.era);
      disturb(device);
      if (step % 40 == 0) {
        killBase();
      }
    }
    devices.forEach(device -> device.link.down(false));
    devices.forEach(Device::drain);

    try (Database database = Database.on(baseStore);
        Session admin = database.session()) {
      Fleet.assertExactly(recorded, Fleet.rows(admin, "device"));
      assertEquals(List.of(), database.verify().problems());
    }
  }

  private void disturb(Device device) {
    switch (random.nextInt(24)) {
      case 0, 1 -> device.restart(device.files);
      case 2 -> device.link.down(true);
      case 3, 4, 5, 6 -> device.link.down(false);
      case 7 ->
          device
              .session
              .execute(
                  "SELECT pin_range(to_timestamp(?), to_timestamp(50000))", random.nextInt(50_000))
              .close();
      case 8, 9, 10 -> {
        if (device.backup == null) {
          device.backup = device.files.kill();
        } else {
          device.drain();
          device.restart(device.backup);
          device.backup = null;
        }
        device.era++;
      }
      default -> {}
    }
  }
}
