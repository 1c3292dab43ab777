package dev.varve.search.vector;

import dev.varve.search.index.BlockInput;
import dev.varve.search.index.Tenants;
import java.io.Closeable;
import java.io.IOException;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.jspecify.annotations.Nullable;

/// The codes and graphs of one segment. The documents that have a vector come first, sorted by
/// tenant, and a code has its document's number. A tenant with many vectors has a graph of its own.
///
/// @threads safe
final class VectorFile implements Closeable {
  static final String EXTENSION = "vvx";
  static final String CODEC = "VarveVectors";
  static final int VERSION = 1;
  static final int CODES_START = 64;

  /// Fewer vectors are scanned as quickly as a graph is searched.
  static final int GRAPH_VECTORS_MIN = 1024;

  /// Consecutive documents.
  record Range(int first, int count) {}

  final Codebook book;
  final int size;

  /// The graphs by their first document.
  final NavigableMap<Integer, StoredGraph.Place> graphs = new TreeMap<>();

  private final BlockInput input;
  private final long codeBytes;

  private VectorFile(VectorSpace space, BlockInput input) throws IOException {
    this.input = input;
    BlockInput in = input.clone();
    var _ = CodecUtil.checkHeader(in, CODEC, VERSION, VERSION);
    in.seek(in.readLong(in.length() - CodecUtil.footerLength() - Long.BYTES));
    size = in.readInt();
    CodeWidth width = CodeWidth.of(in.readInt());
    float spread = Float.intBitsToFloat(in.readInt());
    float lengthMax = Float.intBitsToFloat(in.readInt());
    float[] centre = new float[width == CodeWidth.FLOAT ? 0 : space.width()];
    in.readFloats(centre, 0, centre.length);
    book = new Codebook(space, width, centre, spread, lengthMax);
    codeBytes = (long) Long.BYTES * book.codeLength();
    for (int count = in.readInt(); count > 0; count--) {
      StoredGraph.Place place = StoredGraph.Place.read(in);
      graphs.put(place.nodes().first(), place);
    }
  }

  static String name(String segment) {
    return IndexFileNames.segmentFileName(segment, "", EXTENSION);
  }

  /// Returns null if no document of the segment has a vector.
  static @Nullable VectorFile open(VectorSpace space, SegmentReader segment) throws IOException {
    if (segment.getFieldInfos().fieldInfo(Tenants.FIELD) == null) {
      return null;
    }
    IndexInput input =
        segment.directory().openInput(name(segment.getSegmentName()), IOContext.DEFAULT);
    try {
      return new VectorFile(space, (BlockInput) input);
    } catch (IOException | RuntimeException e) {
      input.close();
      throw e;
    }
  }

  /// Returns a reader of the file for one thread.
  BlockInput reader() {
    return input.clone();
  }

  /// Returns where a document's code starts.
  long position(int document) {
    return CODES_START + document * codeBytes;
  }

  @Override
  public void close() {
    input.close();
  }
}
