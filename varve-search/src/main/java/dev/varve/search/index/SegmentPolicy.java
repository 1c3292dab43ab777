package dev.varve.search.index;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.lucene.index.FilterMergePolicy;
import org.apache.lucene.index.IndexWriter;
import org.apache.lucene.index.LogByteSizeMergePolicy;
import org.apache.lucene.index.MergePolicy;
import org.apache.lucene.index.MergeTrigger;
import org.apache.lucene.index.SegmentCommitInfo;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.TieredMergePolicy;
import org.jspecify.annotations.Nullable;

/// Lucene's tiered merging, plus a compaction that runs one merge at a time to bound its heap.
public final class SegmentPolicy extends FilterMergePolicy {
  private static final double MIB = 1 << 20;
  private static final double FIRST_LEVEL_MIB = 1.0 / 16;

  /// Flushed segments are incomplete and must all be merged, but not yet.
  public volatile boolean bulk;

  public volatile boolean compacting;
  private final Layout<?> layout;
  private final long segmentBytesMax;
  private final boolean expiring;

  /// @param expiring whether rows are deleted in the order in which they came
  public SegmentPolicy(Layout<?> layout, long segmentBytesMax, boolean expiring) {
    super(expiring ? inOrder(segmentBytesMax / MIB) : tiered(segmentBytesMax / MIB));
    this.layout = layout;
    this.segmentBytesMax = segmentBytesMax;
    this.expiring = expiring;
    // Separate files let a query copy only those that it reads often.
    in.setNoCFSRatio(0);
  }

  private static MergePolicy tiered(double mebibytesMax) {
    return new TieredMergePolicy().setMaxMergedSegmentMB(mebibytesMax).setFloorSegmentMB(1);
  }

  /// Merges only neighbours, and not to reclaim deletes: the oldest segment empties by itself.
  private static MergePolicy inOrder(double mebibytesMax) {
    LogByteSizeMergePolicy policy = new LogByteSizeMergePolicy();
    policy.setMaxMergeMB(mebibytesMax);
    policy.setMinMergeMB(FIRST_LEVEL_MIB);
    policy.setCalibrateSizeByDeletes(false);
    return policy;
  }

  @Override
  public @Nullable MergeSpecification findMerges(
      MergeTrigger trigger, SegmentInfos segments, MergeContext context) throws IOException {
    if (compacting) {
      return nextGroup(segments, context);
    }
    if (bulk) {
      return null;
    }
    MergeSpecification merges = in.findMerges(trigger, segments, context);
    return merges == null && expiring ? passedOver(segments, context) : merges;
  }

  /// Rewrites a mostly deleted segment once expiry has reached a later one. Its remaining rows,
  /// such as pinned ones, would otherwise keep all of it on disk.
  private static @Nullable MergeSpecification passedOver(
      SegmentInfos segments, MergeContext context) throws IOException {
    boolean passed = false;
    for (SegmentCommitInfo segment : segments.asList().reversed()) {
      int deleted = context.numDeletesToMerge(segment);
      if (passed
          && deleted > segment.info.maxDoc() / 2
          && !context.getMergingSegments().contains(segment)) {
        MergeSpecification merge = new MergeSpecification();
        merge.add(new OneMerge(List.of(segment)));
        return merge;
      }
      passed |= deleted > 0;
    }
    return null;
  }

  private @Nullable MergeSpecification nextGroup(SegmentInfos segments, MergeContext context)
      throws IOException {
    if (segments.asList().stream().anyMatch(context.getMergingSegments()::contains)) {
      return null;
    }
    List<SegmentCommitInfo> group = new ArrayList<>();
    long bytes = 0;
    for (SegmentCommitInfo segment : segments) {
      long size =
          layout.weight(
              segment.info.maxDoc() - context.numDeletedDocs(segment), size(segment, context));
      if (size > 0.8 * segmentBytesMax && !needsRewrite(segment)) {
        continue;
      }
      if (bytes + size > segmentBytesMax) {
        if (isWorthMerging(group)) {
          break;
        }
        group.clear();
        bytes = 0;
      }
      group.add(segment);
      bytes += size;
    }
    if (!isWorthMerging(group)) {
      return null;
    }
    MergeSpecification merge = new MergeSpecification();
    merge.add(new OneMerge(group));
    return merge;
  }

  private boolean isWorthMerging(List<SegmentCommitInfo> group) {
    return group.size() > 1 || group.stream().anyMatch(this::needsRewrite);
  }

  private boolean needsRewrite(SegmentCommitInfo segment) {
    return segment.hasDeletions()
        || (bulk
            && IndexWriter.SOURCE_FLUSH.equals(
                segment.info.getDiagnostics().get(IndexWriter.SOURCE)));
  }
}
