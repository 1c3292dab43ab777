package dev.varve.search.vector;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.search.TaskExecutor;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.IORunnable;
import org.jspecify.annotations.Nullable;

/// Writes the [VectorFile] of one segment.
///
/// @param parallel whether its graphs are built on all processors
record VectorFileWriter(
    VectorLayout layout, StagedVectors vectors, boolean parallel, IORunnable checkAborted) {
  /// @param large the tenants that get a graph
  void write(SegmentWriteState state, List<VectorFile.Range> large) throws IOException {
    try (IndexOutput out =
        state.directory.createOutput(VectorFile.name(state.segmentInfo.name), state.context)) {
      // The codes come first in the file, and are written while the first graph is built.
      AtomicReference<@Nullable Codebook> book = new AtomicReference<>();
      AtomicReference<@Nullable Graph> first = new AtomicReference<>();
      FloatVectorValues all = vectors.view(0, vectors.size());
      List<Callable<@Nullable Object>> steps = new ArrayList<>();
      steps.add(() -> book.getAndSet(writeCodes(all, out)));
      if (!large.isEmpty()) {
        steps.add(() -> first.getAndSet(build(large.getFirst())));
      }
      var _ = new TaskExecutor(parallel ? GraphBuilder.THREADS : Runnable::run).invokeAll(steps);
      List<StoredGraph.Place> graphs = new ArrayList<>();
      for (VectorFile.Range range : large) {
        Graph built = first.getAndSet(null);
        graphs.add(StoredGraph.write(built != null ? built : build(range), range, out));
      }
      long summary = out.getFilePointer();
      writeSummary(requireNonNull(book.get()), graphs, out);
      out.writeLong(summary);
      CodecUtil.writeFooter(out);
    }
  }

  private Codebook writeCodes(FloatVectorValues all, IndexOutput out) throws IOException {
    Codebook book = Calibration.choose(layout.space, all, layout.options.width, checkAborted);
    CodecUtil.writeHeader(out, VectorFile.CODEC, VectorFile.VERSION);
    var _ = out.alignFilePointer(VectorFile.CODES_START);
    ByteBuffer code =
        ByteBuffer.allocate(Long.BYTES * book.codeLength()).order(ByteOrder.LITTLE_ENDIAN);
    for (int i = 0; i < all.size(); i++) {
      checkAborted.run();
      code.asLongBuffer().put(book.encode(all.vectorValue(i)));
      out.writeBytes(code.array(), code.capacity());
    }
    return book;
  }

  private Graph build(VectorFile.Range range) throws IOException {
    FloatVectorValues nodes = vectors.view(range.first(), range.count());
    VectorSpace space = layout.space;
    Repeats repeats = new Repeats(nodes);
    Quantizer quantizer = Quantizer.of(space, nodes);
    try (CodeTable codes =
        quantizer == null ? null : CodeTable.of(quantizer, nodes, layout.store, layout.resources)) {
      return GraphBuilder.build(
          layout.options,
          repeats,
          () ->
              codes == null
                  ? new SpaceScorer(space, nodes.copy())
                  : new CodeScorer(space, nodes.copy(), codes),
          parallel,
          checkAborted);
    }
  }

  private void writeSummary(Codebook book, List<StoredGraph.Place> graphs, IndexOutput out)
      throws IOException {
    out.writeInt(vectors.size());
    out.writeInt(book.width().bits);
    out.writeInt(Float.floatToIntBits(book.spread()));
    out.writeInt(Float.floatToIntBits(book.lengthMax()));
    for (float element : book.centre()) {
      out.writeInt(Float.floatToIntBits(element));
    }
    out.writeInt(graphs.size());
    for (StoredGraph.Place graph : graphs) {
      graph.write(out);
    }
  }
}
