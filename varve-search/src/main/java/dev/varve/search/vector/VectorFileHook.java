package dev.varve.search.vector;

import dev.varve.search.index.SegmentPolicy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.codecs.DocValuesConsumer;
import org.apache.lucene.codecs.DocValuesFormat;
import org.apache.lucene.codecs.DocValuesProducer;
import org.apache.lucene.codecs.lucene90.Lucene90DocValuesFormat;
import org.apache.lucene.index.BinaryDocValues;
import org.apache.lucene.index.FieldInfo;
import org.apache.lucene.index.MergeState;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;
import org.apache.lucene.index.SortedDocValues;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.util.BytesRef;
import org.apache.lucene.util.IORunnable;
import org.apache.lucene.util.IOSupplier;
import org.jspecify.annotations.Nullable;

/// Lucene's format for doc values, which also writes a [VectorFile] with each segment. Lucene thus
/// keeps the keys, deletes and merges of a vector index, but never sees a vector: a flush and a
/// merge both read them from the table.
///
/// A row that has changed since its document was added has a change record, so no query uses that
/// document, whichever vector it gets here.
final class VectorFileHook extends DocValuesFormat {
  private static final DocValuesFormat STANDARD = new Lucene90DocValuesFormat();
  private static final int ROWS_PER_SNAPSHOT = 1024;

  private final VectorLayout layout;
  private final SegmentPolicy policy;

  VectorFileHook(VectorLayout layout, SegmentPolicy policy) {
    super(STANDARD.getName());
    this.layout = layout;
    this.policy = policy;
  }

  @Override
  public DocValuesProducer fieldsProducer(SegmentReadState state) throws IOException {
    return STANDARD.fieldsProducer(state);
  }

  /// The flushed segments of a new index are all merged before any query sees them.
  @Override
  public DocValuesConsumer fieldsConsumer(SegmentWriteState state) throws IOException {
    DocValuesConsumer standard = STANDARD.fieldsConsumer(state);
    return policy.bulk && state.context.context() != IOContext.Context.MERGE
        ? standard
        : new Writer(state, standard);
  }

  private final class Writer extends DocValuesConsumer {
    private final SegmentWriteState state;
    private final DocValuesConsumer standard;
    private IORunnable checkAborted = () -> {};
    private @Nullable IOSupplier<BinaryDocValues> keys;
    private @Nullable IOSupplier<SortedDocValues> tenants;

    Writer(SegmentWriteState state, DocValuesConsumer standard) {
      this.state = state;
      this.standard = standard;
    }

    @Override
    public void merge(MergeState merge) throws IOException {
      checkAborted = merge::checkAborted;
      super.merge(merge);
    }

    @Override
    public void addBinaryField(FieldInfo field, DocValuesProducer values) throws IOException {
      standard.addBinaryField(field, values);
      keys = () -> values.getBinary(field);
      writeIfComplete();
    }

    @Override
    public void addSortedField(FieldInfo field, DocValuesProducer values) throws IOException {
      standard.addSortedField(field, values);
      tenants = () -> values.getSorted(field);
      writeIfComplete();
    }

    private void writeIfComplete() throws IOException {
      if (keys == null || tenants == null) {
        return;
      }
      List<VectorFile.Range> large = new ArrayList<>();
      int count = findLargeTenants(tenants.get(), large);
      try (StagedVectors vectors = new StagedVectors(layout.space.width(), layout.store, state)) {
        stage(keys.get(), count, vectors);
        new VectorFileWriter(layout, vectors, policy.compacting, checkAborted).write(state, large);
      }
    }

    /// Returns the number of documents with a vector. They come first, sorted by tenant.
    private static int findLargeTenants(SortedDocValues tenants, List<VectorFile.Range> large)
        throws IOException {
      int count = 0;
      for (int document = tenants.nextDoc(); document != DocIdSetIterator.NO_MORE_DOCS; ) {
        int first = count;
        for (int tenant = tenants.ordValue();
            document != DocIdSetIterator.NO_MORE_DOCS && tenants.ordValue() == tenant;
            document = tenants.nextDoc()) {
          count++;
        }
        if (count - first >= VectorFile.GRAPH_VECTORS_MIN) {
          large.add(new VectorFile.Range(first, count - first));
        }
      }
      return count;
    }

    /// A row that has lost its vector gets the one before, which does not disturb a graph.
    private void stage(BinaryDocValues documents, int count, StagedVectors vectors)
        throws IOException {
      float[][] previous = {new float[layout.space.width()]};
      while (vectors.size() < count) {
        checkAborted.run();
        layout.storage.read(view -> {
          try {
            for (int i = 0; i < ROWS_PER_SNAPSHOT && vectors.size() < count; i++) {
              var _ = documents.nextDoc();
              float[] vector =
                  layout.vector(view.values(BytesRef.deepCopyOf(documents.binaryValue()).bytes));
              previous[0] = vector == null ? previous[0] : vector;
              vectors.add(previous[0]);
            }
            return view;
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
      }
      vectors.finish();
    }

    @Override
    public void addNumericField(FieldInfo field, DocValuesProducer values) throws IOException {
      standard.addNumericField(field, values);
    }

    @Override
    public void addSortedNumericField(FieldInfo field, DocValuesProducer values)
        throws IOException {
      standard.addSortedNumericField(field, values);
    }

    @Override
    public void addSortedSetField(FieldInfo field, DocValuesProducer values) throws IOException {
      standard.addSortedSetField(field, values);
    }

    @Override
    public void close() throws IOException {
      standard.close();
    }
  }
}
