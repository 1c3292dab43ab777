package dev.varve.sql.storage.search;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Space;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Ascending row keys from an inverted index.
interface Postings extends AutoCloseable {
  /// Returns the least key that is not below the target, or null. Targets never decrease.
  byte @Nullable [] advance(byte[] target);

  @Override
  default void close() {}

  /// The rows of one term, whose entries are the term followed by the row key.
  final class OfTerm implements Postings {
    /// The entries to step over before a seek is cheaper.
    private static final int STEPS_MAX = 24;

    private final StatementContext context;
    private final Space space;
    private final byte[] term;
    private Entries entries;
    private byte @Nullable [] current;

    OfTerm(StatementContext context, Space space, byte[] term) {
      this.context = context;
      this.space = space;
      this.term = term;
      entries = context.entries(space, KeyRange.prefix(term), false);
      current = entries.next() ? entries.value().toArray() : null;
    }

    @Override
    public byte @Nullable [] advance(byte[] target) {
      if (current == null || Arrays.compareUnsigned(current, target) >= 0) {
        return current;
      }
      int steps = 0;
      boolean found;
      do {
        if (steps++ == STEPS_MAX) {
          KeyRange rest = KeyRange.atLeast(Keys.concat(term, target));
          entries.close();
          entries = context.untrackedEntries(space, KeyRange.prefix(term).intersect(rest), false);
        }
        found = entries.next();
      } while (found && entries.value().compareTo(target) < 0);
      current = found ? entries.value().toArray() : null;
      return current;
    }

    @Override
    public void close() {
      entries.close();
    }
  }

  /// The keys that at least `count` of the parts have.
  record AtLeast(StatementContext context, int count, List<Postings> parts) implements Postings {
    @Override
    public byte @Nullable [] advance(byte[] target) {
      List<byte[]> heads = new ArrayList<>(parts.size());
      for (byte[] candidate = target; ; candidate = heads.get(count - 1)) {
        context.checkCancelled();
        heads.clear();
        for (Postings part : parts) {
          byte[] head = part.advance(candidate);
          if (head != null) {
            heads.add(head);
          }
        }
        if (heads.size() < count) {
          return null;
        }
        heads.sort(Arrays::compareUnsigned);
        if (Arrays.equals(heads.getFirst(), heads.get(count - 1))) {
          return heads.getFirst();
        }
      }
    }
  }
}
