package dev.varve.langchain4j;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class VarveEmbeddingStoreTest {
  private static final Embedding EAST = Embedding.from(new float[] {1, 0});

  @AutoClose private final Database memory = Database.inMemory();
  private final VarveEmbeddingStore store = new VarveEmbeddingStore(memory, "My \"docs\"", 2);

  private List<EmbeddingMatch<TextSegment>> search(int limit, Filter filter) {
    return store.search(new EmbeddingSearchRequest(EAST, limit, 0.0, filter)).matches();
  }

  @Test
  void the_manual_example_survives_a_restart(@TempDir Path directory) {
    EmbeddingModel model = new TrigramEmbedder();
    List<EmbeddingMatch<TextSegment>> matches;
    try (Database database = Database.open(directory)) {
      EmbeddingStore<TextSegment> store =
          new VarveEmbeddingStore(database, "documents", model.dimension());
      TextSegment segment = TextSegment.from("a red mug", Metadata.from("room", "kitchen"));
      store.add(model.embed(segment).content(), segment);

      EmbeddingSearchRequest request =
          EmbeddingSearchRequest.builder()
              .queryEmbedding(model.embed("mug").content())
              .filter(metadataKey("room").isEqualTo("kitchen"))
              .maxResults(3)
              .build();
      matches = store.search(request).matches();
    }
    assertThat(matches).extracting(match -> match.embedded().text()).containsExactly("a red mug");
    try (Database database = Database.open(directory)) {
      assertThatThrownBy(() -> new VarveEmbeddingStore(database, "documents", 3))
          .hasMessageContaining("vector(3), but has vector(64)");
      var request = new EmbeddingSearchRequest(model.embed("mug").content(), 3, 0.0, null);
      assertThat(new VarveEmbeddingStore(database, "documents", 64).search(request).matches())
          .hasSize(1);
    }
  }

  @Test
  void metadata_keeps_its_types_and_is_never_read_as_sql() {
    String hostile = "x'); DROP TABLE t; -- \" \\ $1 ?";
    Metadata metadata =
        Metadata.from(
            Map.of(
                hostile,
                hostile,
                "i",
                1,
                "l",
                1L,
                "f",
                0.1f,
                "d",
                1.0,
                "nan",
                Double.NaN,
                "s",
                "1",
                "u",
                UUID.randomUUID(),
                "tiny",
                Float.MIN_VALUE,
                "huge",
                Double.MAX_VALUE));
    store.add(EAST, TextSegment.from("text", metadata));
    assertThat(search(1, metadataKey(hostile).isEqualTo(hostile)).getFirst().embedded().metadata())
        .isEqualTo(metadata);
    assertThat(search(1, metadataKey("s").isEqualTo(1))).isEmpty();
    assertThat(search(1, metadataKey("huge").isGreaterThan(Long.MAX_VALUE))).hasSize(1);
  }

  @Test
  void a_failed_call_adds_nothing_and_an_existing_id_is_replaced() {
    assertThatThrownBy(() ->
            store.addAll(List.of("a", "b"), List.of(EAST, Embedding.from(new float[3])), null))
        .hasMessageContaining("expected 2 dimensions, not 3");
    assertThat(search(10, null)).isEmpty();
    store.addAll(List.of("a"), List.of(EAST), List.of(TextSegment.from("old")));
    store.add("a", Embedding.from(new float[] {0, 1}));
    store.add("zero", Embedding.from(new float[2]));
    assertThat(search(10, null)).extracting(EmbeddingMatch::score).containsExactly(0.5, 0.0);
    assertThat(search(1, null).getFirst().embedded()).isNull();
  }

  @Test
  void a_selective_or_long_filter_still_fills_the_limit() {
    Random random = new Random(1);
    List<Embedding> embeddings = new ArrayList<>();
    List<TextSegment> segments = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      embeddings.add(Embedding.from(new float[] {random.nextFloat(), random.nextFloat()}));
      segments.add(TextSegment.from("n" + i, new Metadata().put("n", i)));
    }
    store.addAll(embeddings, segments);
    assertThat(search(5, metadataKey("n").isGreaterThan(592))).hasSize(5);
    Filter chain =
        IntStream.range(0, 250)
            .mapToObj(metadataKey("n")::isEqualTo)
            .reduce((a, b) -> a.or(b))
            .orElseThrow();
    assertThat(search(Integer.MAX_VALUE, chain)).hasSize(250);
    store.removeAll(metadataKey("n").isIn(IntStream.range(3, 600).boxed().toList()));
    assertThat(search(10, null)).hasSize(3);
  }

  @Test
  void random_filters_agree_with_langchain4j_and_never_match_a_bare_embedding() {
    Random random = new Random(2);
    List<TextSegment> segments = new ArrayList<>();
    for (int i = 0; i < 27; i++) {
      Metadata metadata = new Metadata().put("a", i % 3).put("b", i / 3 % 3 * 1.0);
      segments.add(TextSegment.from("n" + i, metadata.remove(List.of("a", "b", "c").get(i / 9))));
      store.add(EAST, segments.getLast());
    }
    store.add("bare", EAST);
    for (int round = 0; round < 200; round++) {
      Filter filter = randomFilter(random, 3);
      assertThat(search(100, filter))
          .as("%s", filter)
          .extracting(EmbeddingMatch::embedded)
          .containsExactlyInAnyOrderElementsOf(
              segments.stream().filter(segment -> filter.test(segment.metadata())).toList());
    }
    store.removeAll(metadataKey("c").isNotEqualTo(1));
    assertThat(search(100, null)).extracting(EmbeddingMatch::embeddingId).containsExactly("bare");
  }

  private static Filter randomFilter(Random random, int depth) {
    var key = metadataKey(random.nextBoolean() ? "a" : "b");
    int value = random.nextInt(3);
    return switch (random.nextInt(depth == 0 ? 4 : 9)) {
      case 0 -> key.isNotEqualTo(value);
      case 1 -> key.isLessThan(value);
      case 2 -> key.isIn(value, 2);
      case 3 -> key.isNotIn(value, 2);
      case 4 -> Filter.not(randomFilter(random, depth - 1));
      case 5, 6 -> randomFilter(random, depth - 1).and(randomFilter(random, depth - 1));
      default -> randomFilter(random, depth - 1).or(randomFilter(random, depth - 1));
    };
  }

  @Test
  void rows_written_with_sql_are_found_through_the_index() {
    try (Session session = memory.session()) {
      String table = "\"My \"\"docs\"\"\"";
      session.execute(
          "INSERT INTO " + table + " VALUES ('a', [1, 0], 'text', ?, NULL)",
          "{\"n\":2,\"tags\":[1],\"none\":null,\"ok\":true}");
      assertThat(
              session
                  .execute(
                      "EXPLAIN SELECT id FROM " + table + " ORDER BY embedding <=> [1, 0] LIMIT 1")
                  .toList()
                  .toString())
          .contains("_embedding");
    }
    assertThat(search(1, metadataKey("n").isEqualTo(2)).getFirst().embedded().metadata().toMap())
        .isEqualTo(Map.of("n", 2L, "tags", "[1]", "ok", "true"));
  }

  @Test
  void a_hybrid_store_also_finds_words() {
    try (Database database = Database.inMemory()) {
      EmbeddingStore<TextSegment> plain = new VarveEmbeddingStore(database, "notes", 2);
      for (int i = 0; i < 80; i++) {
        String text = i >= 78 ? "error -4711 in the grippers" : "note " + i;
        plain.add(
            Embedding.from(new float[] {80, i}),
            TextSegment.from(text, Metadata.from("n", "n" + i)));
      }
      EmbeddingStore<TextSegment> store =
          VarveEmbeddingStore.hybrid(database, "notes", 2, "english");
      var request =
          EmbeddingSearchRequest.builder()
              .queryEmbedding(Embedding.from(new float[] {1, 0}))
              .filter(metadataKey("n").isNotEqualTo("n78"))
              .maxResults(2);
      Function<EmbeddingStore<TextSegment>, Set<String>> found =
          each ->
              each.search(request.build()).matches().stream()
                  .map(match -> match.embedded().metadata().getString("n"))
                  .collect(Collectors.toSet());
      assertEquals(Set.of("n0", "n1"), found.apply(store));
      request.query("why does the gripper say -4711?");
      assertEquals(Set.of("n0", "n79"), found.apply(store));
      assertEquals(Set.of("n0", "n1"), found.apply(plain));
      assertEquals(1, store.search(request.query("0").build()).matches().getFirst().score(), 1e-9);
      assertEquals(1, store.search(request.minScore(0.9).build()).matches().size());
    }
  }
}
