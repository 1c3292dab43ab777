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

/// Lists the result of a [SetOperation] without holding it: each member of a set is looked up in
/// the others.
final class SetListing implements Listing.Source {
  private final SetOperation operation;
  private final List<Members> sets;
  private int current;
  private byte @Nullable [] last;
  private boolean full;

  private SetListing(SetOperation operation, List<Members> sets) {
    this.operation = operation;
    this.sets = sets;
  }

  /// A first pass counts the members.
  static Listing of(Context context, SetOperation operation, List<byte[]> keys) {
    List<Members> sets = new ArrayList<>();
    for (byte[] key : keys) {
      Entry entry = context.db().entry(key);
      context.db().allowance().charge(entry.exists() ? Operand.OPEN_BYTES : 0);
      sets.add(Members.set(entry));
    }
    if (operation == SetOperation.INTER) {
      sets.sort(Comparator.comparingLong(Members::size));
    }
    long[] count = {0};
    new SetListing(operation, sets).drainTo(_ -> ++count[0] > 0);
    return new Listing(Listing.Shape.SET, count[0], new SetListing(operation, sets));
  }

  @Override
  public void drainTo(Predicate<Reply> sink) {
    int visited = operation == SetOperation.UNION ? sets.size() : 1;
    full = false;
    while (!full && current < visited) {
      sets.get(current)
          .visitAfter(
              last,
              (name, _) -> {
                last = name;
                full = belongs(name) && !sink.test(Reply.bulk(name));
                return !full;
              });
      if (!full) {
        current++;
        last = null;
      }
    }
  }

  /// A union takes a member from the first set that has it.
  private boolean belongs(byte[] name) {
    return switch (operation) {
      case UNION -> sets.stream().limit(current).noneMatch(set -> set.contains(name));
      case INTER -> sets.stream().skip(1).allMatch(set -> set.contains(name));
      case DIFF -> sets.stream().skip(1).noneMatch(set -> set.contains(name));
    };
  }
}
