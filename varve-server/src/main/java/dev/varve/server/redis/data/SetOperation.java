package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.datatype.Scored;
import dev.varve.server.reply.Reply;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Predicate;

/// Combines sets or sorted sets. Only the result is held in memory.
enum SetOperation {
  UNION("union"),
  INTER("intersection"),
  DIFF("members that only the first key has");

  final String noun;

  SetOperation(String noun) {
    this.noun = noun;
  }

  /// Returns the part that the names of this operation's commands share.
  String stem() {
    return name().toLowerCase(Locale.ROOT);
  }

  /// Returns the result in no particular order. `aggregate` combines two scores of a member.
  List<Scored> collect(Context context, List<Operand> operands, DoubleBinaryOperator aggregate) {
    Map<ByteBuffer, Scored> result = new LinkedHashMap<>();
    Predicate<Scored> collector =
        each -> {
          int before = result.size();
          result.merge(
              ByteBuffer.wrap(each.member()),
              each,
              (a, b) -> new Scored(a.member(), aggregate.applyAsDouble(a.score(), b.score())));
          if (result.size() > before) {
            context
                .db()
                .allowance()
                .charge(each.member().length + 96L); // With the map's entry and key.
          }
          return true;
        };
    switch (this) {
      case UNION -> smallestFirst(operands).forEach(operand -> operand.visit(collector));
      case INTER -> intersect(smallestFirst(operands), aggregate, collector);
      case DIFF -> subtract(operands, collector);
    }
    return new ArrayList<>(result.values());
  }

  /// Parses the `LIMIT` options from `start` on; 0 means no limit.
  static long limit(Args args, int start) {
    long limit = 0;
    for (int i = start; i < args.size(); i += 2) {
      if (!args.is(i, "limit")) {
        throw syntax();
      }
      limit = args.atLeast(i + 1, 0, "LIMIT can't be negative");
    }
    return limit;
  }

  static Reply countIntersection(List<Operand> operands, long limit) {
    long[] count = {0};
    intersect(smallestFirst(operands), Double::sum, each -> ++count[0] != limit);
    return Reply.of(count[0]);
  }

  private static List<Operand> smallestFirst(List<Operand> operands) {
    return operands.stream().sorted(Comparator.comparingLong(Operand::size)).toList();
  }

  private static void intersect(
      List<Operand> operands, DoubleBinaryOperator aggregate, Predicate<Scored> visitor) {
    operands
        .getFirst()
        .visit(each -> {
          double total = each.score();
          for (int i = 1; i < operands.size(); i++) {
            Operand other = operands.get(i);
            double score = other.scores().applyAsDouble(each.member());
            if (Double.isNaN(score)) {
              return true;
            }
            total = aggregate.applyAsDouble(total, score * other.weight());
          }
          return visitor.test(new Scored(each.member(), total));
        });
  }

  private static void subtract(List<Operand> operands, Predicate<Scored> visitor) {
    operands
        .getFirst()
        .visit(each -> {
          for (int i = 1; i < operands.size(); i++) {
            if (!Double.isNaN(operands.get(i).scores().applyAsDouble(each.member()))) {
              return true;
            }
          }
          return visitor.test(each);
        });
  }
}
