package dev.varve.server.redis.upgrade;

import static java.util.Objects.requireNonNullElse;

import dev.varve.kv.KeyRange;
import dev.varve.server.datatype.OlderFormats;
import dev.varve.server.datatype.Packed;
import dev.varve.server.datatype.Parts;
import dev.varve.server.datatype.RawData;
import dev.varve.server.datatype.SortedItems;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.writepath.Scan;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Brings a shard's Redis data to today's format version.
///
/// | from version | step |
/// |---|---|
/// | 1 (release 0.1.1) | none, because later versions only add to it |
/// | 2 (0.2.0), 3 (up to 0.4.0) | apply and remove the journals of sorted sets |
///
/// The step reads every key, so it starts at the opening and runs between the clients' commands.
/// Each of its parts is a command that also stores where to resume, so it survives a crash, and in
/// a cluster only the leader runs it, after all entries of the earlier log. Replicas, standby sites
/// and archives get its effects.
public final class DataUpgrade implements OlderFormats {
  private static final long WITHOUT_JOURNALS = 1;
  private static final long LAST_WITH_JOURNALS = 3;

  /// The entry of `state` that has the stored key at which the step resumes.
  private static final byte[] RESUME = {'u'};

  private static final byte[] FIRST_KEY = {0};

  /// One command applies this many changes of a journal, each of which may rewrite a page.
  private static final int STEP_CHANGES = 32;

  /// The replayed journals by value id, least recently used first.
  private final SequencedMap<Long, JournaledTree.Pending> replayed =
      new LinkedHashMap<>(2, 0.75f, true);

  private long heapBytes;

  @Override
  public SortedItems sortedSet(RawData data, Parts parts, Packed body) {
    JournaledTree.Pending known = replayed.remove(parts.id());
    heapBytes -= known == null ? 0 : known.heapBytes;
    while (heapBytes > data.idleHeapBytesMax()) {
      heapBytes -= replayed.pollFirstEntry().getValue().heapBytes;
    }
    JournaledTree tree =
        new JournaledTree(parts, body, known, bytes -> data.beginReplay(heapBytes + bytes));
    replayed.put(parts.id(), tree.pending);
    heapBytes += tree.pending.heapBytes;
    return tree;
  }

  /// A journal that arrives where the step has already been makes it go back.
  @Override
  public void arrived(RawData data, byte[] storedKey, byte[] record) {
    if (RawData.sortedSetTag(record) != JournaledTree.TAG) {
      return;
    }
    if (!mayHaveJournals(data)) {
      data.saveVersion(LAST_WITH_JOURNALS);
      data.state().put(RESUME, storedKey);
    } else if (Arrays.compareUnsigned(storedKey, resumeKey(data)) < 0) {
      data.state().put(RESUME, storedKey);
    }
  }

  @Override
  public boolean convertSome(RawData data) {
    if (mayHaveJournals(data)) {
      return removeJournals(data);
    }
    if (data.version() == WITHOUT_JOURNALS) {
      data.saveVersion(RawData.VERSION);
    }
    replayed.clear();
    heapBytes = 0;
    return false;
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }

  private static boolean mayHaveJournals(RawData data) {
    return data.version() > WITHOUT_JOURNALS && data.version() <= LAST_WITH_JOURNALS;
  }

  private static byte[] resumeKey(RawData data) {
    return requireNonNullElse(data.state().get(RESUME), FIRST_KEY);
  }

  /// Passes over some keys, or applies some changes of the first journal among them.
  private static boolean removeJournals(RawData data) {
    byte[] start = resumeKey(data);
    byte[] stop = null;
    boolean hasJournal = false;
    try (Scan scan = data.keys().scan(KeyRange.atLeast(start), false)) {
      for (long left = data.stepEntries(); stop == null && scan.next(); ) {
        byte[] record = scan.value();
        hasJournal =
            RawData.sortedSetTag(record) == JournaledTree.TAG
                && data.findSortedSet(scan.key()) != null;
        stop = hasJournal || left <= 0 ? scan.key() : null;
        left -= 1 + record.length / 2048;
      }
    }
    if (stop == null) {
      data.state().delete(RESUME);
      data.saveVersion(RawData.VERSION);
      return false;
    }
    if (!Arrays.equals(stop, start)) {
      data.state().put(RESUME, stop);
    }
    if (hasJournal && data.isReserved(stop)) {
      return false;
    }
    SortedSetValue set = hasJournal ? data.findSortedSet(stop) : null;
    if (set != null) {
      set.convertSome(STEP_CHANGES);
    }
    return true;
  }
}
