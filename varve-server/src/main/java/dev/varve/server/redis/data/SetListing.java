package dev.varve.server.redis.data;

import dev.varve.server.command.Context;
import dev.varve.server.command.Listing;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.Members;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Visits the result of a [SetOperation] on sets without holding it: each member of a set is looked
/// up in the others.
final class SetListing implements Listing.Source {
  /// Further sets are not merged, because each would hold a run of its names.
  private static final int MERGED_MAX = 32;

  private final SetOperation operation;
  private final List<Members> sets = new ArrayList<>();
  private int current;
  private byte @Nullable [] last;
  private boolean full;

  SetListing(Context context, SetOperation operation, List<byte[]> keys) {
    this.operation = operation;
    for (byte[] key : keys) {
      Entry entry = context.db().entry(key);
      context.db().allowance().charge(entry.exists() ? Operand.OPEN_BYTES : 0);
      sets.add(Members.set(entry));
    }
    if (operation == SetOperation.INTER) {
      sets.sort(Comparator.comparingLong(Members::size));
    }
  }

  /// Counts the members in a pass of its own, and stops at `limit` unless that is 0.
  long count(long limit) {
    long[] count = {0};
    visit(_ -> ++count[0] != limit);
    current = 0;
    last = null;
    return count[0];
  }

  Listing listing() {
    return new Listing(Listing.Shape.SET, count(0), this);
  }

  @Override
  public void drainTo(Predicate<Reply> sink) {
    visit(name -> sink.test(Reply.bulk(name)));
  }

  /// Continues with the next member, until the visitor returns false.
  void visit(Predicate<byte[]> visitor) {
    int visited = operation == SetOperation.UNION ? sets.size() : 1;
    for (full = false; !full && current < visited; ) {
      Members set = sets.get(current);
      int end = operation == SetOperation.UNION ? current : sets.size();
      // A union takes a member from the first set that has it.
      List<Predicate<byte[]>> others = new ArrayList<>();
      for (int i = operation == SetOperation.UNION ? 0 : 1; i < end && set.size() > 0; i++) {
        others.add(i < MERGED_MAX ? sets.get(i).containsNamesOf(set) : sets.get(i)::contains);
      }
      set.visitAfter(
          last,
          (name, _) -> {
            last = name;
            full = belongs(name, others) && !visitor.test(name);
            return !full;
          });
      if (!full) {
        current++;
        last = null;
      }
    }
  }

  private boolean belongs(byte[] name, List<Predicate<byte[]>> others) {
    for (Predicate<byte[]> other : others) {
      if (other.test(name) != (operation == SetOperation.INTER)) {
        return false;
      }
    }
    return true;
  }
}
