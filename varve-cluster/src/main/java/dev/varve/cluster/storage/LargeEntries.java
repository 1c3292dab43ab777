package dev.varve.cluster.storage;

import com.alipay.sofa.jraft.entity.EnumOutter;
import com.alipay.sofa.jraft.entity.LogEntry;
import com.alipay.sofa.jraft.entity.LogId;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The terms of a log's large entries.
///
/// JRaft fetches a whole entry to learn its term, for every heartbeat and on both ends. With
/// entries of megabytes, that delays the heartbeats until the leader steps down.
///
/// @threads safe
final class LargeEntries {
  private static final int BYTES_MIN = 64 << 10;

  /// The method of JRaft's log manager that uses only an entry's id.
  private static final String TERM_LOOKUP = "getTermFromLogStorage";

  private final NavigableMap<Long, Long> terms = new TreeMap<>();
  private long deletions;

  /// Returns a value for [#add], which must be taken before the entry is read or written.
  synchronized long version() {
    return deletions;
  }

  /// Notes an entry, unless it may have been deleted since `version`.
  synchronized void add(LogEntry entry, long version) {
    if (version == deletions
        && entry.getData() != null
        && entry.getData().remaining() >= BYTES_MIN) {
      terms.put(entry.getId().getIndex(), entry.getId().getTerm());
    } else {
      terms.remove(entry.getId().getIndex());
    }
  }

  /// Forgets the entries from `from` on and before `to`, which the log has deleted.
  synchronized void remove(long from, long to) {
    deletions++;
    terms.subMap(from, Math.max(from, to)).clear();
  }

  /// Returns a large entry without its data if JRaft wants only its term, and otherwise null.
  @Nullable LogEntry header(long index) {
    Long term;
    synchronized (this) {
      term = terms.get(index);
    }
    if (term == null
        || StackWalker.getInstance()
            .walk(
                frames ->
                    frames.limit(3).noneMatch(each -> each.getMethodName().equals(TERM_LOOKUP)))) {
      return null;
    }
    LogEntry header = new LogEntry(EnumOutter.EntryType.ENTRY_TYPE_DATA);
    header.setId(new LogId(index, term));
    return header;
  }
}
