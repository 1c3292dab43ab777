package dev.varve.langchain4j;

import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.EmbeddingStoreWithFilteringIT;
import dev.varve.sql.session.Database;
import org.junit.jupiter.api.AutoClose;

/// LangChain4j's own tests of adding, searching, metadata and filters.
class FilteringContractTest extends EmbeddingStoreWithFilteringIT {
  @AutoClose private final Database database = Database.inMemory();
  private final VarveEmbeddingStore store =
      new VarveEmbeddingStore(database, "documents", TrigramEmbedder.DIMENSION);

  @Override
  public EmbeddingStore<TextSegment> embeddingStore() {
    return store;
  }

  @Override
  protected EmbeddingModel embeddingModel() {
    return new TrigramEmbedder();
  }

  @Override
  protected boolean supportsContains() {
    return true;
  }
}
