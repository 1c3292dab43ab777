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
  private final Database database;
  private final String table;

  /// Uses the table of this name, and creates it and its index if they are missing.
  ///
  /// @param dimension the length of the embedding model's vectors
  /// @throws IllegalArgumentException if the table exists with another dimension
  public VarveEmbeddingStore(Database database, String table, int dimension) {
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
    write(
        session -> {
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
    String delete = "DELETE FROM " + table + where(ensureNotNull(filter, "filter"), parameters);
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
    String query =
        "SELECT embedding <=> $1, id, embedding, text, metadata, metadata_types FROM "
            + table
            + where(request.filter(), parameters)
            + " ORDER BY embedding <=> $1 LIMIT $2";
    try (Session session = ToolSession.open(database);
        SqlResult result = session.execute(query, parameters.toArray())) {
      return new EmbeddingSearchResult<>(
          result.toList().stream()
              .map(VarveEmbeddingStore::match)
              .filter(match -> match.score() >= request.minScore())
              .toList());
    }
  }

  private static String where(@Nullable Filter filter, List<Object> parameters) {
    return filter == null
        ? ""
        : " WHERE text IS NOT NULL AND (" + new FilterSql(parameters).condition(filter) + ")";
  }

  private static EmbeddingMatch<TextSegment> match(List<@Nullable Object> row) {
    double distance = (Double) requireNonNull(row.get(0));
    return new EmbeddingMatch<>(
        // A zero vector has no direction and sorts last.
        Double.isNaN(distance) ? 0 : RelevanceScore.fromCosineSimilarity(1 - distance),
        (String) row.get(1),
        Embedding.from((float[]) row.get(2)),
        row.get(3) instanceof String text
            ? TextSegment.from(text, MetadataJson.read((Json) row.get(4), (Json) row.get(5)))
            : null);
  }
}
