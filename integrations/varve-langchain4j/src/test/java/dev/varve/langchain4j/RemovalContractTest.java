package dev.varve.langchain4j;

import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.store.embedding.EmbeddingStore;
import dev.langchain4j.store.embedding.EmbeddingStoreAddAllContract;
import dev.langchain4j.store.embedding.EmbeddingStoreRemoveAllContract;
import dev.langchain4j.store.embedding.EmbeddingStoreWithRemovalIT;
import dev.varve.sql.session.Database;
import org.junit.jupiter.api.AutoClose;

/// LangChain4j's own tests of removal and of the arguments of bulk calls.
class RemovalContractTest extends EmbeddingStoreWithRemovalIT
    implements EmbeddingStoreAddAllContract, EmbeddingStoreRemoveAllContract {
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
}
