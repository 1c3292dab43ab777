package dev.varve.sql.storage.search;

import static java.util.Objects.requireNonNull;

import dev.varve.kv.ByteSlice;
import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Index;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.RowCursor;
import dev.varve.sql.storage.StatementContext;
import dev.varve.sql.storage.row.Entries;
import dev.varve.sql.storage.row.Keys;
import dev.varve.sql.term.TermQuery;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the rows that may satisfy queries on an inverted index, in key order. Rare terms lead, and
/// the lists of common ones are skipped through.
public final class TermSearch {
  /// The most parts of a query that are merged as they are read.
  private static final int PARTS_MAX = 32;

  /// The most open cursors. Further terms are read into memory.
  private static final int CURSORS_MAX = 128;

  /// A table scan replaces a search for more than a quarter of a table with this many rows.
  private static final int LARGE_TABLE = 1000;

  /// A query in terms of stored keys, with the estimated number of its rows.
  private sealed interface Node {
    long rows();
  }

  /// The entries of a term, or of all terms with a prefix if `term` is null.
  private record Leaf(KeyRange range, byte @Nullable [] term, long rows) implements Node {}

  /// Parts are in order of their estimates.
  private record Group(int count, List<Node> parts, long rows) implements Node {}

  private final StatementContext context;
  private final Table table;
  private final Index index;
  private final List<Node> required = new ArrayList<>();
  private final List<Postings> cursors = new ArrayList<>();
  private long bytesLeft;

  /// Starts a search without conditions.
  public TermSearch(StatementContext context, Table table, Index index) {
    this.context = context;
    this.table = table;
    this.index = index;
    bytesLeft = context.store().options().memory().bytes() / 32;
  }

  /// Adds a condition on a part of the index.
  public void require(int part, TermQuery query) {
    Node node = plan(part, query);
    if (node != null) {
      required.add(node);
    }
  }

  /// Returns null for a query that all rows satisfy.
  private @Nullable Node plan(int part, TermQuery query) {
    context.checkCancelled();
    return switch (query) {
      case TermQuery.Term(byte[] term) -> {
        byte[] key = Keys.term(index, Keys.numbered(part, term));
        yield leaf(KeyRange.prefix(key), key);
      }
      case TermQuery.Prefix(byte[] start) ->
          leaf(Keys.terms(index, KeyRange.prefix(Keys.numbered(part, start))), null);
      case TermQuery.AtLeast(int count, List<TermQuery> parts) -> {
        List<Node> nodes = new ArrayList<>();
        parts.forEach(each -> Optional.ofNullable(plan(part, each)).ifPresent(nodes::add));
        yield group(count - (parts.size() - nodes.size()), nodes);
      }
    };
  }

  private Leaf leaf(KeyRange range, byte @Nullable [] term) {
    return new Leaf(range, term, context.view().of(index.space()).estimate(range).count());
  }

  /// A row with `count` of the parts has `count - 1` of them without the commonest.
  private static @Nullable Node group(int count, List<Node> parts) {
    if (count <= 0) {
      return null;
    }
    parts.sort(Comparator.comparingLong(Node::rows));
    int dropped = Math.clamp(parts.size() - PARTS_MAX, 0, count - 1);
    long rows =
        parts.stream().limit(Math.max(0, parts.size() - count + 1)).mapToLong(Node::rows).sum();
    return new Group(count - dropped, parts.subList(0, parts.size() - dropped), rows);
  }

  /// Returns the rows, which must be tested against the conditions.
  public RowCursor open(int[] columns) {
    Node root = group(required.size(), required);
    long rows = context.rowCount(table);
    if (root == null || (rows >= LARGE_TABLE && root.rows() > rows / 4)) {
      return context.reads().scan(table, columns);
    }
    Found found = null;
    try {
      Postings postings = postings(root);
      if (bytesLeft < 0) {
        return context.reads().scan(table, columns);
      }
      found = new Found(postings);
      return context.reads().cursor(table, found, columns);
    } finally {
      if (found == null) {
        cursors.forEach(Postings::close);
      }
    }
  }

  private Postings postings(Node node) {
    if (node instanceof Group group && group.parts().size() <= PARTS_MAX) {
      List<Postings> parts = group.parts().stream().map(this::postings).toList();
      return parts.size() == 1 && group.count() == 1
          ? parts.getFirst()
          : new Postings.AtLeast(context, group.count(), parts);
    }
    if (node instanceof Leaf leaf && leaf.term() != null && cursors.size() < CURSORS_MAX) {
      cursors.add(new Postings.OfTerm(context, index.space(), leaf.term()));
      return cursors.getLast();
    }
    TreeSet<byte[]> keys = new TreeSet<>(Arrays::compareUnsigned);
    collect(node, keys);
    return keys::ceiling;
  }

  /// Adds the rows of all terms in a query, as far as memory allows.
  private void collect(Node node, Set<byte[]> keys) {
    switch (node) {
      case Group group -> group.parts().forEach(part -> collect(part, keys));
      case Leaf leaf -> {
        try (Entries entries = context.entries(index.space(), leaf.range(), false)) {
          while (bytesLeft >= 0 && entries.next()) {
            context.checkCancelled();
            bytesLeft -= keys.add(entries.value().toArray()) ? entries.value().length() + 64 : 0;
          }
        }
      }
    }
  }

  private final class Found implements Entries {
    private final Postings postings;
    private byte @Nullable [] key = {};

    Found(Postings postings) {
      this.postings = postings;
    }

    @Override
    public boolean next() {
      // A zero byte at the end gives the least greater key.
      key = key == null ? null : postings.advance(Arrays.copyOf(key, key.length + 1));
      return key != null;
    }

    @Override
    public byte[] key() {
      return requireNonNull(key);
    }

    @Override
    public ByteSlice value() {
      return new ByteSlice().wrap(context.reads().indexedRow(table, key()));
    }

    @Override
    public void close() {
      cursors.forEach(Postings::close);
    }
  }
}
