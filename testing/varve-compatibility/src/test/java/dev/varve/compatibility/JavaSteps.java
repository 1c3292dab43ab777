package dev.varve.compatibility;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.varve.kv.Codec;
import dev.varve.kv.Codecs;
import dev.varve.kv.ExpiringKeyspace;
import dev.varve.kv.Store;
import dev.varve.langchain4j.VarveEmbeddingStore;
import dev.varve.mcap.McapExport;
import dev.varve.mcap.McapImport;
import dev.varve.spring.VarveCacheManager;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Serializable;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import org.springframework.cache.Cache;

/// The `java` steps of scripts. Recorded replies depend on them, so add a step instead of changing
/// one.
final class JavaSteps {
  private static final Duration CENTURIES = Duration.ofDays(200 * 365);
  private static final UUID ID = UUID.fromString("f0e1d2c3-b4a5-4697-8879-6a5b4c3d2e1f");
  private static final List<Object> CACHE_KEYS =
      List.of("text", 42L, new CacheKey("a", "ba".substring(1)), List.of("x", "y"), "null");

  /// Its equal parts are distinct objects, which must not affect the stored key.
  private record CacheKey(String first, String second) implements Serializable {}

  private final Store store;
  private final Database database;

  JavaSteps(Store store, Database database) {
    this.store = store;
    this.database = database;
  }

  List<String> run(String action) throws IOException {
    List<String> lines = new ArrayList<>();
    switch (action) {
      case "write maps" -> writeMaps();
      case "read maps" -> readMaps(lines);
      case "write cache" ->
          CACHE_KEYS.forEach(key -> cache().put(key, key.equals("null") ? null : List.of(key, 7)));
      case "read cache" -> readCache(lines);
      case "evict from cache" -> lines.add("" + cache().evictIfPresent(CACHE_KEYS.get(2)));
      case "write embeddings" -> writeEmbeddings();
      case "read embeddings" -> readEmbeddings(lines);
      case "add embedding" -> embeddings().add("later", Embedding.from(new float[] {1, 0, 0.01f}));
      case "import recording" -> importRecording(0, lines);
      case "import another recording" -> importRecording(1, lines);
      case "export recording" -> exportRecording(lines);
      default -> throw new IllegalArgumentException("unknown step: java " + action);
    }
    return lines;
  }

  private record Sample<T>(String name, Codec<T> codec, List<T> values) {
    void write(Store store) {
      values.forEach(value -> map(store).put(value, value));
    }

    Map<T, T> map(Store store) {
      return store.map("map-" + name, codec, codec);
    }
  }

  private record Reading(String sensor, BigDecimal level, Instant time) {}

  private static List<Sample<?>> samples() {
    Codec<Reading> composite =
        Codecs.composite(
            (key, reading) ->
                key.writeString(reading.sensor())
                    .writeDecimal(reading.level())
                    .descending(true)
                    .writeInstant(reading.time()),
            key ->
                new Reading(
                    key.readString(), key.readDecimal(), key.descending(true).readInstant()));
    return List.of(
        new Sample<>("int", Codecs.INTEGER, List.of(Integer.MIN_VALUE, -1, 0, Integer.MAX_VALUE)),
        new Sample<>("long", Codecs.LONG, List.of(Long.MIN_VALUE, 1L, Long.MAX_VALUE)),
        new Sample<>("float", Codecs.FLOAT, List.of(-0f, 0f, 1.5f, Float.NaN)),
        new Sample<>("double", Codecs.DOUBLE, List.of(-1e300, Double.MIN_VALUE, Double.NaN)),
        new Sample<>("boolean", Codecs.BOOLEAN, List.of(true, false)),
        new Sample<>("string", Codecs.STRING, List.of("", "\0", "a\0b", "é😀")),
        new Sample<>("uuid", Codecs.UUID, List.of(ID, new UUID(0, 1))),
        new Sample<>("instant", Codecs.INSTANT, List.of(Instant.MIN, Instant.ofEpochSecond(1, 2))),
        new Sample<>(
            "composite",
            composite,
            List.of(
                new Reading("a\0", new BigDecimal("-12.5"), Instant.EPOCH),
                new Reading("b", BigDecimal.ZERO, Instant.EPOCH),
                new Reading("b", BigDecimal.ZERO, Instant.MAX))));
  }

  private ExpiringKeyspace<String, String> sessions() {
    return store.expiringKeyspace("sessions", Codecs.STRING, Codecs.STRING);
  }

  private void writeMaps() {
    samples().forEach(sample -> sample.write(store));
    sessions().put("long", "lived", CENTURIES);
  }

  private void readMaps(List<String> lines) {
    for (Sample<?> sample : samples()) {
      Map<?, ?> map = sample.map(store);
      map.forEach((key, value) -> lines.add(key + " -> " + value));
      lines.add(sample.name() + " found: " + sample.values().stream().allMatch(map::containsKey));
    }
    Duration left = sessions().timeToLive("long");
    lines.add(
        sessions().get("long") + " expires: " + (left.compareTo(CENTURIES.plus(CENTURIES)) < 0));
  }

  private VarveCacheManager caches() {
    return new VarveCacheManager(store, _ -> CENTURIES, null);
  }

  private Cache cache() {
    return caches().getCache("prices");
  }

  private void readCache(List<String> lines) {
    lines.add(caches().getCacheNames().toString());
    for (Object key : CACHE_KEYS) {
      Cache.ValueWrapper found = cache().get(key);
      lines.add(found == null ? "miss" : "hit " + found.get());
    }
  }

  private VarveEmbeddingStore embeddings() {
    return new VarveEmbeddingStore(database, "documents", 3);
  }

  private void writeEmbeddings() {
    Metadata all = new Metadata().put("s", "kitchen").put("i", 1).put("l", 1L << 40);
    all.put("f", 0.1f).put("d", 0.1).put("u", ID);
    embeddings()
        .addAll(
            List.of("mug", "door"),
            List.of(
                Embedding.from(new float[] {1, 0.5f, 0}), Embedding.from(new float[] {0, 1, 0})),
            List.of(TextSegment.from("a red mug", all), TextSegment.from("a door")));
    embeddings().add("bare", Embedding.from(new float[] {-1, 0, 0}));
  }

  private void readEmbeddings(List<String> lines) {
    for (Filter filter : Arrays.asList(null, metadataKey("u").isEqualTo(ID))) {
      EmbeddingSearchRequest request =
          EmbeddingSearchRequest.builder()
              .queryEmbedding(Embedding.from(new float[] {1, 0, 0}))
              .filter(filter)
              .maxResults(10)
              .build();
      for (EmbeddingMatch<TextSegment> match : embeddings().search(request).matches()) {
        lines.add(match.embeddingId() + " " + match.embedding().vectorAsList());
        if (match.embedded() != null) {
          lines.add(match.embedded().text());
          new TreeMap<>(match.embedded().metadata().toMap())
              .forEach((key, value) -> lines.add(key + "=" + value + " " + value.getClass()));
        }
      }
    }
  }

  /// Imports a committed file, since an import recognizes files by their bytes.
  private void importRecording(int number, List<String> lines) throws IOException {
    Path file = Path.of("recordings", "run-" + number + ".mcap");
    McapImport.Report report = McapImport.run(database, file, _ -> true);
    lines.add(report.added() + " of " + report.messages() + " added " + report.problems());
  }

  /// Exports the recordings, and imports the result into an empty database to describe it.
  private void exportRecording(List<String> lines) throws IOException {
    Path file = Files.createTempFile("export", ".mcap");
    try (Database copy = Database.inMemory()) {
      try (OutputStream out = Files.newOutputStream(file)) {
        McapExport.run(database, McapExport.Selection.ALL, out, _ -> true);
      }
      McapImport.run(copy, file, _ -> true)
          .topics()
          .forEach(
              topic -> lines.add(topic.name() + " " + topic.messages() + " " + topic.undecoded()));
    } finally {
      Files.delete(file);
    }
  }
}
