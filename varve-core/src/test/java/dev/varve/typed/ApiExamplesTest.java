package dev.varve.typed;

import static dev.varve.store.TransactionFixture.b;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Codec;
import dev.varve.kv.Codecs;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Entry;
import dev.varve.kv.Isolation;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.Transaction;
import dev.varve.kv.TypedMap;
import dev.varve.kv.WriteBatch;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// The examples of the manual's pages on typed maps, expiry, asynchronous commit and layers.
class ApiExamplesTest {
  private final Store store = Varve.inMemory();

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void map() {

    TypedMap<String, Long> scores = store.map("scores", Codecs.STRING, Codecs.LONG);
    scores.put("ada", 3L);
    scores.merge("ada", 4L, Long::sum);
    List<String> names = scores.subMap("a", "b").stream().map(Map.Entry::getKey).toList();
    assertEquals(List.of("ada"), names);
    assertEquals(7, scores.get("ada"));
  }

  @Test
  void codec() {

    Codec<LocalDate> dates = Codecs.LONG.convert(LocalDate::toEpochDay, LocalDate::ofEpochDay);
    assertEquals(LocalDate.EPOCH, dates.decode(dates.encode(LocalDate.EPOCH)));
  }

  @Test
  void composite() {

    record Reading(String sensor, Instant time) {}
    Codec<Reading> codec =
        Codecs.composite(
            (key, reading) -> key.writeString(reading.sensor()).writeInstant(reading.time()),
            key -> new Reading(key.readString(), key.readInstant()));
    TypedMap<Reading, Double> readings = store.map("readings", codec, Codecs.DOUBLE);
    readings.set(new Reading("imu", Instant.now()), 9.81);
    readings.set(new Reading("imu2", Instant.now()), 9.79);
    double latest = readings.prefixMap(Codecs.STRING, "imu").lastEntry().getValue();
    assertEquals(9.81, latest);
  }

  @Test
  void transaction() {
    var scores = store.map("scores", Codecs.STRING, Codecs.LONG);
    try (Transaction tx = store.begin(Isolation.SERIALIZABLE)) {
      scores.in(tx).merge("ada", -1L, Long::sum);
      scores.in(tx).merge("bob", 1L, Long::sum);
      tx.commit();
    }
    assertEquals(Map.of("ada", -1L, "bob", 1L), scores);
  }

  @Test
  void stream() {
    Keyspace keyspace = store.keyspace("k");
    IntStream.range(0, 20).forEach(i -> keyspace.put(b("a" + i), b("")));
    byte[] prefix = b("a");
    List<Entry> found = new ArrayList<>();
    try (Stream<Entry> entries = keyspace.stream(KeyRange.prefix(prefix))) {
      entries.limit(10).forEach(found::add);
    }
    assertEquals(10, found.size());
    assertEquals(0, store.stats().snapshots());
  }

  @Test
  void expiry() {

    var tokens = store.expiringKeyspace("tokens", Codecs.STRING, Codecs.LONG);
    tokens.put("f3a9", 42L, Duration.ofMinutes(30));
    Long user = tokens.get("f3a9");
    boolean renewed = tokens.expireAfter("f3a9", Duration.ofHours(1));
    assertEquals(42, user);
    assertTrue(renewed);
  }

  @Test
  void async() {
    Keyspace events = store.keyspace("events");
    byte[] key = b("k");
    byte[] value = b("v");
    Runnable reply = () -> assertEquals(store.lastSequence(), store.stats().durableThrough());
    long sequence = store.writeAsync(new WriteBatch().put(events, key, value));
    CompletableFuture<Void> replied = store.whenDurable(sequence).thenRun(reply);
    replied.join();
  }

  @Test
  void layer() {

    Keyspace edges = store.layerKeyspace("graph", "edges", KeyspaceOptions.of(EngineKind.LSM));
    assertEquals("varve:layer:graph:edges", edges.name());
  }
}
