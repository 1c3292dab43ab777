package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.redis.data.Family.WRITES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Scored;
import dev.varve.server.reply.Reply;
import java.util.List;
import java.util.function.DoubleBinaryOperator;

/// Union, intersection and difference of sorted sets.
final class SortedSetAlgebra {
  private SortedSetAlgebra() {}

  static void register(Family table) {
    for (SetOperation operation : SetOperation.values()) {
      String inputs =
          " numkeys key [key ...]"
              + (operation == SetOperation.DIFF
                  ? ""
                  : " [WEIGHTS weight ...] [AGGREGATE SUM|MIN|MAX]");
      table.add(
          "z" + operation.stem() + inputs + " [WITHSCORES]",
          -3,
          "readonly",
          Keys.counted(1, READ),
          "Returns the " + operation.noun + ".",
          (c, a) -> combine(c, a, operation, false));
      table.add(
          "z" + operation.stem() + "store destination" + inputs,
          -4,
          "write denyoom",
          WRITES.and(Keys.counted(2, READ)),
          "Stores the " + operation.noun + ".",
          (c, a) -> combine(c, a, operation, true));
    }
    table.add(
        "zintercard numkeys key [key ...] [LIMIT limit]",
        -3,
        "readonly",
        Keys.counted(1, READ),
        "Counts the intersection.",
        SortedSetAlgebra::countIntersection);
  }

  private static List<Operand> operands(Context context, Args args, int at) {
    long count = args.integer(at);
    if (count < 1) {
      throw error("at least 1 input key is needed for '" + args.word(0) + "' command");
    }
    if (count >= args.size() - at) {
      throw syntax();
    }
    return Operand.open(context, args.slice(at + 1, at + 1 + (int) count), true);
  }

  private static Reply countIntersection(Context context, Args args) {
    List<Operand> operands = operands(context, args, 1);
    return SetOperation.countIntersection(operands, SetOperation.limit(args, 2 + operands.size()));
  }

  private static Reply combine(Context context, Args args, SetOperation operation, boolean store) {
    int at = store ? 2 : 1;
    List<Operand> operands = operands(context, args, at);
    boolean weighted = operation != SetOperation.DIFF;
    DoubleBinaryOperator aggregate = aggregate("sum");
    boolean withScores = false;
    for (int i = at + 1 + operands.size(); i < args.size(); i++) {
      if (weighted && args.is(i, "weights") && i + operands.size() < args.size()) {
        for (int j = 0; j < operands.size(); j++) {
          double weight = Numbers.parseDouble(args.get(++i), "weight value is not a float");
          operands.set(j, operands.get(j).withWeight(weight));
        }
      } else if (weighted && args.is(i, "aggregate")) {
        aggregate = aggregate(args.word(++i));
      } else if (!store && args.is(i, "withscores")) {
        withScores = true;
      } else {
        throw syntax();
      }
    }
    List<Scored> result = operation.collect(context, operands, aggregate);
    result.sort(Scored.ORDER);
    return store
        ? SortedSetCommands.store(context, args.get(1), result, args.word(0))
        : SortedSetCommands.reply(result, withScores, context.resp3());
  }

  /// The second score may be NaN, from zero times infinity; the result never is.
  private static DoubleBinaryOperator aggregate(String name) {
    return switch (name) {
      case "sum" -> (a, b) -> Double.isNaN(a + b) ? 0 : a + b;
      case "min" -> (a, b) -> b < a ? b : a;
      case "max" -> (a, b) -> b > a ? b : a;
      default -> throw syntax();
    };
  }
}
