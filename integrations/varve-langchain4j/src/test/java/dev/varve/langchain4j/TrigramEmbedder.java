package dev.varve.langchain4j;

import dev.langchain4j.data.embedding.Embedding;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.model.output.Response;
import java.util.List;

/// A deterministic embedder: it hashes character trigrams, so similar texts get similar vectors.
final class TrigramEmbedder implements EmbeddingModel {
  static final int DIMENSION = 64;

  @Override
  public Response<List<Embedding>> embedAll(List<TextSegment> segments) {
    return Response.from(segments.stream().map(segment -> vector(segment.text())).toList());
  }

  @Override
  public Response<Embedding> embed(String text) {
    return Response.from(vector(text));
  }

  @Override
  public Response<Embedding> embed(TextSegment segment) {
    return embed(segment.text());
  }

  private static Embedding vector(String text) {
    float[] vector = new float[DIMENSION];
    String padded = "  " + text + "  ";
    for (int i = 0; i + 3 <= padded.length(); i++) {
      vector[Math.floorMod(padded.substring(i, i + 3).hashCode(), DIMENSION)]++;
    }
    Embedding embedding = Embedding.from(vector);
    embedding.normalize();
    return embedding;
  }
}
