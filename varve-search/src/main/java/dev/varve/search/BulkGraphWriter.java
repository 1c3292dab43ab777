package dev.varve.search;

import java.io.IOException;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.codecs.KnnFieldVectorsWriter;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.hnsw.FlatVectorsFormat;
import org.apache.lucene.codecs.hnsw.FlatVectorsReader;
import org.apache.lucene.codecs.hnsw.FlatVectorsWriter;
import org.apache.lucene.codecs.lucene104.Lucene104ScalarQuantizedVectorsReader;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsReader;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.MergeState;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.Sorter;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOUtils;
import org.apache.lucene.util.packed.DirectMonotonicWriter;

/// Merges the segments of a new index, which have no graphs yet. It writes the graph of
/// [GraphBuilder] in `Lucene99HnswVectorsFormat`, since Lucene's writer accepts no other builder.
final class BulkGraphWriter extends KnnVectorsWriter {
  /// The version of the format that stores links as group varints.
  private static final int VERSION = 1;

  private static final int OFFSETS_BLOCK_SHIFT = 16;

  private final SegmentWriteState state;
  private final FlatVectorsFormat flat;
  private final FlatVectorsWriter vectors;
  private final GraphScorers scorers;

  BulkGraphWriter(SegmentWriteState state, FlatVectorsFormat flat, GraphScorers scorers)
      throws IOException {
    this.state = state;
    this.flat = flat;
    this.scorers = scorers;
    vectors = flat.fieldsWriter(state);
  }

  @Override
  public IORunnable mergeOneField(FieldInfo field, MergeState merge) throws IOException {
    vectors.mergeOneFlatVectorField(field, merge);
    return () -> {
      vectors.finish();
      vectors.close();
      try (FlatVectorsReader merged =
          flat.fieldsReader(
              new SegmentReadState(
                  state.directory,
                  state.segmentInfo,
                  state.fieldInfos,
                  state.context,
                  state.segmentSuffix))) {
        write(
            field,
            scorers.buildGraph(
                merged instanceof Lucene104ScalarQuantizedVectorsReader quantized
                    ? quantized.getQuantizedVectorValues(field.name)
                    : merged.getFloatVectorValues(field.name),
                merge::checkAborted));
      }
    };
  }

  private IndexOutput create(String extension) throws IOException {
    return state.directory.createOutput(
        IndexFileNames.segmentFileName(state.segmentInfo.name, state.segmentSuffix, extension),
        state.context);
  }

  private void write(FieldInfo field, Graph graph) throws IOException {
    try (IndexOutput meta = create("vem");
        IndexOutput data = create("vex")) {
      byte[] id = state.segmentInfo.getId();
      CodecUtil.writeIndexHeader(
          meta, "Lucene99HnswVectorsFormatMeta", VERSION, id, state.segmentSuffix);
      CodecUtil.writeIndexHeader(
          data, "Lucene99HnswVectorsFormatIndex", VERSION, id, state.segmentSuffix);
      int[][] levels = new int[graph.size == 0 ? 0 : graph.level(graph.entry) + 1][];
      Arrays.setAll(
          levels,
          level -> IntStream.range(0, graph.size).filter(n -> graph.level(n) >= level).toArray());
      long start = data.getFilePointer();
      long[] offsets = writeLinks(graph, levels, data);
      writeField(field, graph, start, data.getFilePointer() - start, meta);
      writeLevels(levels, meta);
      if (graph.size > 0) {
        writeOffsets(offsets, meta, data);
      }
      meta.writeInt(-1);
      CodecUtil.writeFooter(meta);
      CodecUtil.writeFooter(data);
    }
  }

  /// Writes each list as sorted differences, and returns where the lists start.
  private static long[] writeLinks(Graph graph, int[][] levels, IndexOutput data)
      throws IOException {
    long[] offsets = new long[Arrays.stream(levels).mapToInt(nodes -> nodes.length).sum()];
    long start = data.getFilePointer();
    int[] links = new int[graph.capacity(0)];
    int lists = 0;
    for (int level = 0; level < levels.length; level++) {
      for (int node : levels[level]) {
        offsets[lists++] = data.getFilePointer() - start;
        int count = graph.read(level, node, links);
        Arrays.sort(links, 0, count);
        int distinct = 0;
        int previous = 0;
        for (int i = 0; i < count; i++) {
          int link = links[i];
          if (i == 0 || link != previous) {
            links[distinct++] = link - previous;
          }
          previous = link;
        }
        data.writeVInt(distinct);
        data.writeGroupVInts(links, distinct);
      }
    }
    return offsets;
  }

  @SuppressWarnings("EnumOrdinal")
  private static void writeField(
      FieldInfo field, Graph graph, long start, long length, IndexOutput meta) throws IOException {
    meta.writeInt(field.number);
    meta.writeInt(field.getVectorEncoding().ordinal());
    meta.writeInt(
        Lucene99HnswVectorsReader.SIMILARITY_FUNCTIONS.indexOf(
            field.getVectorSimilarityFunction()));
    meta.writeVLong(start);
    meta.writeVLong(length);
    meta.writeVInt(field.getVectorDimension());
    meta.writeInt(graph.size);
    meta.writeVInt(graph.links);
  }

  /// Level 0 has every node, so only the others are listed.
  private static void writeLevels(int[][] levels, IndexOutput meta) throws IOException {
    meta.writeVInt(levels.length);
    for (int level = 1; level < levels.length; level++) {
      meta.writeVInt(levels[level].length);
      int previous = 0;
      for (int node : levels[level]) {
        meta.writeVInt(node - previous);
        previous = node;
      }
    }
  }

  private static void writeOffsets(long[] offsets, IndexOutput meta, IndexOutput data)
      throws IOException {
    long start = data.getFilePointer();
    meta.writeLong(start);
    meta.writeVInt(OFFSETS_BLOCK_SHIFT);
    var writer = DirectMonotonicWriter.getInstance(meta, data, offsets.length, OFFSETS_BLOCK_SHIFT);
    for (long offset : offsets) {
      writer.add(offset);
    }
    writer.finish();
    meta.writeLong(data.getFilePointer() - start);
  }

  @Override
  public KnnFieldVectorsWriter<?> addField(FieldInfo field) {
    throw new UnsupportedOperationException("this writer only merges");
  }

  @Override
  public void flush(int maxDoc, Sorter.DocMap order) {
    throw new UnsupportedOperationException("this writer only merges");
  }

  /// The files of the only field are complete already.
  @Override
  public void finish() {}

  @Override
  public long ramBytesUsed() {
    return vectors.ramBytesUsed();
  }

  @Override
  public void close() throws IOException {
    IOUtils.close(vectors, scorers);
  }
}
