package dev.varve.server.redis.data;

import dev.varve.server.command.Context;
import dev.varve.server.datatype.Entry;
import dev.varve.server.datatype.Members;
import dev.varve.server.datatype.Scored;
import dev.varve.server.datatype.SortedSetValue;
import dev.varve.server.datatype.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/// An input of a [SetOperation]: a sorted set, or a set whose members all have the score 1.
///
/// @param scores returns a member's score, or NaN if it is missing
/// @param members visits members until the visitor returns false
record Operand(
    long size,
    ToDoubleFunction<byte[]> scores,
    Consumer<Predicate<Scored>> members,
    double weight) {
  /// The estimated memory of an open collection, which holds its key's record.
  static final int OPEN_BYTES = 1024;

  static List<Operand> open(Context context, List<byte[]> keys, boolean allowSorted) {
    List<Operand> operands = new ArrayList<>();
    for (byte[] key : keys) {
      Entry entry = context.db().entry(key);
      context.db().allowance().charge(entry.exists() ? OPEN_BYTES : 0);
      if (allowSorted && entry.type() == Type.ZSET) {
        SortedSetValue set = new SortedSetValue(entry);
        operands.add(
            new Operand(set.size(), set::score, visitor -> set.visit(0, set.size(), visitor), 1));
      } else {
        Members set = Members.set(entry);
        operands.add(
            new Operand(
                set.size(),
                member -> set.contains(member) ? 1 : Double.NaN,
                visitor -> set.visit((name, value) -> visitor.test(new Scored(name, 1))),
                1));
      }
    }
    return operands;
  }

  Operand withWeight(double newWeight) {
    return new Operand(size, scores, members, newWeight);
  }

  /// Visits members with weighted scores. Zero times infinity is zero.
  void visit(Predicate<Scored> visitor) {
    members.accept(each -> {
      double score = each.score() * weight;
      return visitor.test(new Scored(each.member(), Double.isNaN(score) ? 0 : score));
    });
  }
}
