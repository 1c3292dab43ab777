package dev.varve.lifetime.load;

import static org.junit.jupiter.api.Assertions.assertTrue;

import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import com.hivemq.client.mqtt.mqtt5.Mqtt5Client;
import dev.varve.lifetime.site.Base;
import dev.varve.lifetime.site.Daemon;
import dev.varve.lifetime.site.Site;
import dev.varve.lifetime.site.Sql;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/// Devices that record numbered readings from Mosquitto, and sync them to the base.
public final class Fleet implements AutoCloseable {
  private static final int DEVICES = 2;

  private final List<Daemon> devices = new ArrayList<>();
  private final Base base;
  private final int port;
  private final Process broker;
  private final Thread sensors;
  private final AtomicLong published = new AtomicLong();
  private volatile boolean counting;
  private volatile boolean stopped;

  public Fleet(Site site, Base base) throws Exception {
    this.base = base;
    port = site.port();
    Path settings =
        Files.write(
            site.directory.resolve("mosquitto.conf"),
            List.of(
                "listener " + port + " 127.0.0.1",
                "allow_anonymous true",
                "max_queued_messages 0"));
    broker =
        new ProcessBuilder("mosquitto", "-c", settings.toString())
            .redirectErrorStream(true)
            .redirectOutput(site.directory.resolve("broker.log").toFile())
            .start();
    Mqtt5BlockingClient client =
        Mqtt5Client.builder().serverHost("127.0.0.1").serverPort(port).buildBlocking();
    Site.await("the broker", () -> client.connect() != null);
    for (int i = 0; i < DEVICES; i++) {
      devices.add(
          new Daemon(site, site.directory.resolve("robot" + i), Daemon.Role.REMOTE, "-Xmx64m"));
      start(devices.getLast());
    }
    sensors = Thread.ofPlatform().daemon().start(() -> publish(client));
  }

  /// Starts to number the readings, once every device has subscribed and synced.
  public void awaitFirstReadings() throws InterruptedException {
    Site.await(
        "the devices' first rows",
        () -> {
          try (Sql sql = base.sql()) {
            return sql.number("SELECT count(DISTINCT device) FROM readings") == DEVICES;
          }
        });
    counting = true;
  }

  private void start(Daemon device) throws IOException {
    device.start(
        "--small record mqtt://127.0.0.1:%d --topic %2$s/# --table readings --max-size 4MiB --sync-to postgresql://%2$s@%3$s/varve --sync-as %2$s --sync-table readings"
            .formatted(port, device.name, base.sqlHosts()));
  }

  private void publish(Mqtt5BlockingClient client) {
    Random random = new Random(1);
    byte[] scan = new byte[200];
    while (!stopped) {
      long number = counting ? published.get() + 1 : 0;
      for (Daemon device : devices) {
        random.nextBytes(scan);
        // A new field appears now and then.
        String json =
            "{\"n\": %d, \"volts\": %s, \"scan\": \"%s\", \"flag%d\": true}"
                .formatted(
                    number,
                    random.nextDouble(11, 13),
                    Base64.getEncoder().encodeToString(scan),
                    number / 1000 % 20);
        client
            .publishWith()
            .topic(device.name + "/state")
            .qos(MqttQos.AT_LEAST_ONCE)
            .payload(json.getBytes(StandardCharsets.UTF_8))
            .send();
      }
      published.set(number);
      LockSupport.parkNanos(100_000_000);
    }
    client.disconnect();
  }

  public void killDevice(Random random) throws IOException {
    Daemon device = devices.get(random.nextInt(DEVICES));
    device.kill();
    start(device);
  }

  /// Waits until the base has every reading so far. MQTT can deliver one twice, but sync must not.
  public void audit() throws InterruptedException {
    long sent = published.get();
    assertTrue(sensors.isAlive(), "the sensors have failed");
    Site.await(
        sent + " readings of each device",
        () -> {
          try (Sql sql = base.sql()) {
            sql.expect(0, "SELECT count(*) - count(DISTINCT (device, ts, n, volts)) FROM readings");
            return sql.number(
                    "SELECT count(DISTINCT (device, n)) FROM readings WHERE n BETWEEN 1 AND ?",
                    sent)
                == sent * DEVICES;
          }
        });
  }

  @Override
  public void close() {
    stopped = true;
    try {
      sensors.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    broker.destroyForcibly().onExit().join();
  }
}
