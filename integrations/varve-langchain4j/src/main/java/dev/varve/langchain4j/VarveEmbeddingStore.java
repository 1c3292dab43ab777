package dev.varve.langchain4j;

import static dev.langchain4j.internal.ValidationUtils.ensureNotBlank;
import static dev.langchain4j.internal.ValidationUtils.ensureNotNull;
import static java.util.Objects.requireNonNull;

import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.internal.ValidationUtils;
import dev.langchain4j.store.embedding.EmbeddingMatch;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingSearchResult;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.RelevanceScore;
import dev.langchain4j.store.embedding.filter.Filter;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.SqlResult;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.type.Json;
import dev.varve.sql.type.Names;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Stores embeddings in a table with a vector index, and searches them by cosine similarity.
///
/// Each call that writes is one transaction. Adding an existing id replaces its entry.
///
/// @threads safe
/// @lifetime until its database closes
public final class VarveEmbeddingStore implements EmbeddingStore<TextSegment> {
  /// Each of the two rankings of a hybrid search has at least this many entries.
  private static final int CANDIDATES_MIN = 50;

  /// The fused score of an entry that is first in both rankings.
  private static final double FUSED_MAX = 2.0 / 61;

  private final Database database;
  private final String table;
  private final boolean hybrid;

  /// Uses the table of this name, and creates it and its index if they are missing.
  ///
  /// @param dimension the length of the embedding model's vectors
  /// @throws IllegalArgumentException if the table exists with another dimension
  public VarveEmbeddingStore(Database database, String table, int dimension) {
    this(database, table, dimension, false);
  }

  /// Returns a store that also ranks by the words of a request's `query`, and fuses both rankings.
  /// It adds a text index to the table if that is missing.
  ///
  /// @param analyzer that of a new text index, such as `standard` or `english`
  public static VarveEmbeddingStore hybrid(
      Database database, String table, int dimension, String analyzer) {
    VarveEmbeddingStore store = new VarveEmbeddingStore(database, table, dimension, true);
    String create =
        "CREATE TEXT INDEX IF NOT EXISTS %s ON %s (text) WITH (analyzer = %s)"
            .formatted(
                Names.quote(table + "_text"),
                store.table,
                Names.quote(ensureNotBlank(analyzer, "analyzer")));
    try (Session session = ToolSession.open(database)) {
      if (session.schema().findIndexOwner(table + "_text") == null) {
        session.execute(create).close();
      }
    }
    return store;
  }

  private VarveEmbeddingStore(Database database, String table, int dimension, boolean hybrid) {
    this.hybrid = hybrid;
    this.database = database;
    this.table = Names.quote(ensureNotBlank(table, "table"));
    SqlType vector = SqlType.named("vector", List.of(dimension));
    try (Session session = ToolSession.open(database)) {
      if (session.schema().findTable(table) == null) {
        session.atomically(() -> create(session, Names.quote(table + "_embedding"), vector));
      }
      Table found = session.schema().table(table);
      int column = found.columnIndex("embedding");
      if (column < 0 || !found.columns().get(column).type().equals(vector)) {
        throw new IllegalArgumentException(
            "table %s needs a column embedding of type %s, but has %s; use one table for each model"
                .formatted(
                    table, vector, column < 0 ? "none" : found.columns().get(column).type()));
      }
    }
  }

  private void create(Session session, String index, SqlType vector) {
    session
        .execute(
            """
            CREATE TABLE IF NOT EXISTS %s (id TEXT PRIMARY KEY, embedding %s NOT NULL,
              text TEXT, metadata JSON, metadata_types JSON)
            """
                .formatted(table, vector))
        .close();
    session
        .execute(
            "CREATE VECTOR INDEX IF NOT EXISTS %s ON %s (embedding) WITH (metric = 'cosine')"
                .formatted(index, table))
        .close();
  }

  @Override
  public String add(Embedding embedding) {
    return addAll(Collections.singletonList(embedding)).getFirst();
  }

  @Override
  public void add(String id, Embedding embedding) {
    addAll(Collections.singletonList(id), Collections.singletonList(embedding), null);
  }

  @Override
  public String add(Embedding embedding, @Nullable TextSegment segment) {
    return segment == null
        ? add(embedding)
        : addAll(Collections.singletonList(embedding), List.of(segment)).getFirst();
  }

  @Override
  public List<String> addAll(List<Embedding> embeddings) {
    List<String> ids = generateIds(embeddings.size());
    addAll(ids, embeddings, null);
    return ids;
  }

  @Override
  public void addAll(
      List<String> ids, List<Embedding> embeddings, @Nullable List<TextSegment> segments) {
    ValidationUtils.ensureConsistentSizes(ids, embeddings, segments);
    if (embeddings == null) {
      return;
    }
    String upsert =
        """
        INSERT INTO %s (id, embedding, text, metadata, metadata_types) VALUES (?, ?, ?, ?, ?)
        ON CONFLICT (id) DO UPDATE SET embedding = excluded.embedding, text = excluded.text,
          metadata = excluded.metadata, metadata_types = excluded.metadata_types
        """
            .formatted(table);
    // Locking the rows in one order keeps concurrent calls from deadlocking.
    List<Integer> order =
        IntStream.range(0, embeddings.size())
            .boxed()
            .sorted(Comparator.comparing(i -> ids.get(i)))
            .toList();
    write(session -> {
      for (int i : order) {
        TextSegment segment = segments == null ? null : segments.get(i);
        session.execute(upsert, row(ids.get(i), embeddings.get(i), segment)).close();
      }
    });
  }

  private static @Nullable Object[] row(
      String id, Embedding embedding, @Nullable TextSegment segment) {
    return new @Nullable Object[] {
      ensureNotBlank(id, "id"),
      ensureNotNull(embedding, "embedding").vector(),
      segment == null ? null : segment.text(),
      segment == null ? null : MetadataJson.values(segment.metadata()),
      segment == null ? null : MetadataJson.types(segment.metadata())
    };
  }

  @Override
  public void removeAll(@Nullable Collection<String> ids) {
    if (ids != null) {
      String delete = "DELETE FROM " + table + " WHERE id = ?";
      write(session -> ids.stream().sorted().forEach(id -> session.execute(delete, id).close()));
    }
  }

  @Override
  public void removeAll(Filter filter) {
    List<Object> parameters = new ArrayList<>();
    String delete =
        "DELETE FROM " + table + " WHERE " + condition(ensureNotNull(filter, "filter"), parameters);
    write(session -> session.execute(delete, parameters.toArray()).close());
  }

  @Override
  public void removeAll() {
    write(session -> session.execute("TRUNCATE " + table).close());
  }

  private void write(Consumer<Session> statements) {
    try (Session session = ToolSession.open(database)) {
      session.atomically(() -> statements.accept(session));
    }
  }

  @Override
  public EmbeddingSearchResult<TextSegment> search(EmbeddingSearchRequest request) {
    List<Object> parameters =
        new ArrayList<>(List.of(request.queryEmbedding().vector(), request.maxResults()));
    boolean fuses = hybrid && request.query() != null;
    if (fuses) {
      parameters.addAll(List.of(Math.max(CANDIDATES_MIN, request.maxResults()), request.query()));
    }
    String filter = condition(request.filter(), parameters);
    String query =
        fuses
            ? fused(filter)
            : "SELECT embedding <=> $1, id, embedding, text, metadata, metadata_types FROM %s WHERE %s ORDER BY embedding <=> $1 LIMIT $2"
                .formatted(table, filter);
    try (Session session = ToolSession.open(database);
        SqlResult result = session.execute(query, parameters.toArray())) {
      return new EmbeddingSearchResult<>(
          result.toList().stream()
              .map(row -> match(row, fuses))
              .filter(match -> match.score() >= request.minScore())
              .toList());
    }
  }

  private String fused(String filter) {
    return """
    WITH nearest AS (
      SELECT id, rank() OVER (ORDER BY embedding <=> $1) AS place FROM %1$s WHERE %2$s
      ORDER BY embedding <=> $1 LIMIT $3
    ), words AS (
      SELECT id, rank() OVER (ORDER BY %3$s DESC) AS place FROM %1$s WHERE %2$s AND %3$s
      ORDER BY %3$s DESC LIMIT $3
    ), best AS (
      SELECT id, rrf(nearest.place, words.place) AS score FROM nearest FULL JOIN words USING (id)
      ORDER BY score DESC, id LIMIT $2
    )
    SELECT score, id, embedding, text, metadata, metadata_types FROM best JOIN %1$s USING (id)
    ORDER BY score DESC, id
    """
        .formatted(table, filter, "MATCH(text) AGAINST($4 IN NATURAL LANGUAGE MODE)");
  }

  private static String condition(@Nullable Filter filter, List<Object> parameters) {
    return filter == null
        ? "true"
        : "text IS NOT NULL AND (" + new FilterSql(parameters).condition(filter) + ")";
  }

  private static EmbeddingMatch<TextSegment> match(List<@Nullable Object> row, boolean fused) {
    double value = (Double) requireNonNull(row.get(0));
    return new EmbeddingMatch<>(
        // A zero vector has no direction and sorts last.
        fused
            ? value / FUSED_MAX
            : Double.isNaN(value) ? 0 : RelevanceScore.fromCosineSimilarity(1 - value),
        (String) row.get(1),
        Embedding.from((float[]) row.get(2)),
        row.get(3) instanceof String text
            ? TextSegment.from(text, MetadataJson.read((Json) row.get(4), (Json) row.get(5)))
            : null);
  }
}
