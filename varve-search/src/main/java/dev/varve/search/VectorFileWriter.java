package dev.varve.search;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.FloatVectorValues;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.IORunnable;

/// Writes the [VectorFile] of one segment.
///
/// @param parallel whether its graphs are built on all processors
record VectorFileWriter(
    VectorLayout layout, StagedVectors vectors, boolean parallel, IORunnable checkAborted) {
  /// @param large the tenants that get a graph
  void write(SegmentWriteState state, List<VectorFile.Range> large) throws IOException {
    FloatVectorValues all = vectors.view(0, vectors.size());
    Codebook book = Calibration.choose(layout.space, all, layout.options.width, checkAborted);
    try (IndexOutput out =
        state.directory.createOutput(VectorFile.name(state.segmentInfo.name), state.context)) {
      CodecUtil.writeHeader(out, VectorFile.CODEC, VectorFile.VERSION);
      var _ = out.alignFilePointer(VectorFile.CODES_START);
      ByteBuffer code =
          ByteBuffer.allocate(Long.BYTES * book.codeLength()).order(ByteOrder.LITTLE_ENDIAN);
      for (int i = 0; i < all.size(); i++) {
        checkAborted.run();
        code.asLongBuffer().put(book.encode(all.vectorValue(i)));
        out.writeBytes(code.array(), code.capacity());
      }
      List<StoredGraph.Place> graphs = new ArrayList<>();
      for (VectorFile.Range range : large) {
        graphs.add(
            StoredGraph.write(build(vectors.view(range.first(), range.count())), range, out));
      }
      long summary = out.getFilePointer();
      writeSummary(book, graphs, out);
      out.writeLong(summary);
      CodecUtil.writeFooter(out);
    }
  }

  private Graph build(FloatVectorValues nodes) throws IOException {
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
