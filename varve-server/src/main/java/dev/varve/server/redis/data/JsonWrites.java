package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ_WRITE;
import static dev.varve.server.redis.data.Family.UPDATES;
import static dev.varve.server.reply.CommandException.error;
import static dev.varve.server.reply.CommandException.syntax;
import static java.util.Objects.requireNonNull;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Keys;
import dev.varve.server.datatype.json.Edits;
import dev.varve.server.datatype.json.Node;
import dev.varve.server.datatype.json.Node.Kind;
import dev.varve.server.datatype.json.Parser;
import dev.varve.server.datatype.json.Path;
import dev.varve.server.datatype.json.Precision;
import dev.varve.server.datatype.json.Text;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.DoubleBinaryOperator;
import java.util.function.LongBinaryOperator;

/// The commands that change JSON documents.
final class JsonWrites {
  private static final String GROWS = "write denyoom";

  private enum Mode {
    SET,
    IF_ABSENT,
    IF_PRESENT,
    MERGE
  }

  private JsonWrites() {}

  static void register(Family table) {
    table.add(
        "json.set key path value [NX|XX] [FPHA BF16|FP16|FP32|FP64]",
        -4,
        GROWS,
        UPDATES,
        "Creates a document, replaces values or adds a member.",
        (context, args) -> set(context, args, Mode.SET));
    table.add(
        "json.merge key path value",
        -4,
        GROWS,
        UPDATES,
        "Applies a merge patch (RFC 7396) to values.",
        (context, args) -> set(context, args, Mode.MERGE));
    table.add(
        "json.mset key path value [key path value ...]",
        -4,
        GROWS,
        Keys.range(1, -1, 3, READ_WRITE),
        "Sets values in several documents.",
        JsonWrites::setMany);
    for (String name : List.of("json.del", "json.forget")) {
      table.add(
          name + " key [path]",
          -2,
          "write removes",
          UPDATES,
          "Removes values.",
          JsonWrites::delete);
    }
    table.add(
        "json.clear key [path]",
        -2,
        "write removes",
        UPDATES,
        "Empties arrays and objects, and sets numbers to 0.",
        JsonWrites::clear);
    table.add("json.toggle key path", 3, "write", UPDATES, "Inverts booleans.", JsonWrites::toggle);
    addArithmetic(table, "incr", "Adds to numbers.", Math::addExact, Double::sum);
    addArithmetic(table, "mult", "Multiplies numbers.", Math::multiplyExact, (a, b) -> a * b);
    addArithmetic(
        table,
        "pow",
        "Raises numbers to a power.",
        (a, b) -> Math.powExact(a, Math.toIntExact(b)),
        Math::pow);
    table.add(
        "json.strappend key [path] value",
        -3,
        GROWS,
        UPDATES,
        "Appends to strings.",
        JsonWrites::appendString);
    table.add(
        "json.arrappend key path value [value ...]",
        -4,
        GROWS,
        UPDATES,
        "Appends to arrays.",
        (context, args) -> insert(context, args, true));
    table.add(
        "json.arrinsert key path index value [value ...]",
        -5,
        GROWS,
        UPDATES,
        "Inserts into arrays before a position.",
        (context, args) -> insert(context, args, false));
    table.add(
        "json.arrpop key [path [index]]",
        -2,
        "write removes",
        UPDATES,
        "Removes and returns an element of arrays, by default the last.",
        JsonWrites::pop);
    table.add(
        "json.arrtrim key path start stop",
        5,
        "write removes",
        UPDATES,
        "Keeps only a range of arrays.",
        JsonWrites::trim);
  }

  private static Reply set(Context context, Args args, Mode initial) {
    Mode mode = initial;
    Precision precision = null;
    for (int i = 4; i < args.size(); i++) {
      if (mode == Mode.SET && (args.is(i, "nx") || args.is(i, "xx"))) {
        mode = args.is(i, "nx") ? Mode.IF_ABSENT : Mode.IF_PRESENT;
      } else if (mode != Mode.MERGE && args.is(i, "fpha")) {
        String name = args.word(++i);
        precision =
            Arrays.stream(Precision.values())
                .filter(each -> each.name().equalsIgnoreCase(name))
                .findFirst()
                .orElseThrow(() -> error("invalid FPHA type"));
      } else if (args.is(i, "format")) {
        JsonReads.checkFormat(args, ++i, "json");
      } else {
        throw syntax();
      }
    }
    JsonCall call = new JsonCall(context, args);
    return set(call, Parser.parse(args.get(3), precision, call.charge), mode)
        ? Reply.OK
        : Reply.NULL;
  }

  private static boolean set(JsonCall call, Node value, Mode mode) {
    boolean exists = call.value.exists();
    if (exists ? mode == Mode.IF_ABSENT && call.path.isRoot() : mode == Mode.IF_PRESENT) {
      return false;
    } else if (call.path.isRoot() && (!exists || mode != Mode.MERGE)) {
      call.save(value);
      return true;
    } else if (!exists) {
      throw error("new objects must be created at the root");
    }
    List<Node> matches = call.matches();
    Edits edits = call.edits();
    if (matches.isEmpty() && mode != Mode.IF_PRESENT) {
      call.path.create(call.value.root(), value, edits, call.charge);
    } else if (mode == Mode.MERGE) {
      edits.merge(matches, value);
    } else if (mode != Mode.IF_ABSENT) {
      matches.forEach(old -> edits.replace(old, value));
    }
    return call.save(edits);
  }

  private static Reply setMany(Context context, Args args) {
    if (args.size() % 3 != 1) {
      throw CommandException.arity("json.mset");
    }
    boolean all = true;
    for (int i = 1; i < args.size(); i += 3) {
      JsonCall call = new JsonCall(context, args, i, Path.of(args.get(i + 1)));
      all &= set(call, call.parse(args.get(i + 2)), Mode.SET);
    }
    return all ? Reply.OK : Reply.NULL;
  }

  private static Reply delete(Context context, Args args) {
    JsonCall.checkAtMost(args, 3);
    JsonCall call = new JsonCall(context, args);
    if (!call.value.exists()) {
      return Reply.ZERO;
    } else if (call.path.isRoot()) {
      call.delete();
      return Reply.ONE;
    }
    Edits edits = call.edits();
    call.matches().forEach(edits::remove);
    if (!edits.isEmpty()) {
      Node rest = edits.apply();
      // Redis removes an emptied document, and valkey-json keeps it.
      if (rest.first() == null && !context.isFromValkey()) {
        call.delete();
      } else {
        call.save(rest);
      }
    }
    return Reply.of(edits.applied());
  }

  private static Reply clear(Context context, Args args) {
    JsonCall.checkAtMost(args, 3);
    JsonCall call = new JsonCall(context, args);
    List<Node> matches = call.matches();
    Edits edits = call.edits();
    for (Node node : matches) {
      if (node.first() != null) {
        edits.replace(node, literal(node.is(Kind.ARRAY) ? "[]" : "{}"));
      } else if (node.isNumeric() && node.doubleValue() != 0) {
        edits.replace(node, literal("0"));
      }
    }
    call.save(edits);
    return Reply.of(edits.applied());
  }

  private static Node literal(String text) {
    return Node.root(new Text(text.length(), _ -> {}).ascii(text).bytes());
  }

  private static Reply toggle(Context context, Args args) {
    JsonCall call = new JsonCall(context, args);
    return call.change(
        node -> node.is(Kind.BOOLEAN),
        "not a bool",
        (node, edits) -> {
          String inverse = Boolean.toString(!node.isTrue());
          edits.replace(node, literal(inverse));
          return call.path.isLegacy() ? Reply.bulk(inverse) : Reply.of(!node.isTrue());
        });
  }

  private static void addArithmetic(
      Family table,
      String name,
      String summary,
      LongBinaryOperator exact,
      DoubleBinaryOperator rounded) {
    table.add(
        "json.num" + name + "by key path number",
        4,
        "write",
        UPDATES,
        summary,
        (context, args) -> calculate(context, args, exact, rounded));
  }

  private static Reply calculate(
      Context context, Args args, LongBinaryOperator exact, DoubleBinaryOperator rounded) {
    JsonCall call = new JsonCall(context, args);
    Node operand = call.parse(args.get(3));
    BiFunction<Node, Edits, Reply> change =
        (node, edits) -> {
          if (!operand.isNumeric()) {
            throw error("bad input number");
          }
          Text text = call.text();
          if (node.isLong() && operand.isLong()) {
            try {
              text.ascii(Long.toString(exact.applyAsLong(node.longValue(), operand.longValue())));
            } catch (ArithmeticException _) {
              throw error("numeric overflow");
            }
          } else {
            double value = rounded.applyAsDouble(node.doubleValue(), operand.doubleValue());
            if (!Double.isFinite(value)) {
              throw error("result is not a number");
            }
            text.number(value);
          }
          Node result = Node.root(text.bytes());
          edits.replace(node, result);
          return context.resp3() ? JsonReads.number(result) : Reply.bulk(result.bytes());
        };
    if (context.resp3()) {
      return Reply.array(call.changeAll(Node::isNumeric, change));
    } else if (call.path.isLegacy()) {
      return call.change(Node::isNumeric, "does not contains a number", change);
    }
    Text list = call.text().add('[');
    for (Reply result : call.changeAll(Node::isNumeric, change)) {
      var _ =
          result instanceof Reply.Bulk number
              ? list.separate().add(number.bytes())
              : list.separate().ascii("null");
    }
    return Reply.bulk(list.add(']').bytes());
  }

  private static Reply appendString(Context context, Args args) {
    JsonCall.checkAtMost(args, 4);
    JsonCall call =
        new JsonCall(context, args, 1, args.size() > 3 ? Path.of(args.get(2)) : Path.LEGACY_ROOT);
    Node suffix = call.parse(args.get(args.size() - 1));
    return call.change(
        node -> node.is(Kind.STRING),
        "not a string",
        (node, edits) -> {
          if (!suffix.is(Kind.STRING)) {
            throw JsonCall.wrongType("string");
          }
          edits.append(node, suffix);
          return Reply.of((long) node.content().length + suffix.content().length);
        });
  }

  private static Reply changeArrays(JsonCall call, BiFunction<Node, Edits, Reply> change) {
    return call.change(node -> node.is(Kind.ARRAY), "not an array", change);
  }

  private static Reply insert(Context context, Args args, boolean atEnd) {
    long index = atEnd ? 0 : args.integer(3);
    JsonCall call = new JsonCall(context, args);
    List<byte[]> values = args.from(atEnd ? 3 : 4);
    Text list = call.text().add('[');
    values.forEach(value -> list.separate().add(call.parse(value)));
    Node elements = Node.root(list.add(']').bytes());
    return changeArrays(
        call,
        (array, edits) -> {
          int size = array.size();
          long position = index < 0 ? size + index : index;
          if (position < 0 || position > size) {
            throw error("index out of bounds");
          }
          edits.insert(array, atEnd ? null : array.child(position), elements);
          return Reply.of((long) size + values.size());
        });
  }

  /// Returns the position nearest to an index, which counts from the end if it is negative.
  static long clamp(long index, int size) {
    return Math.max(0, index < 0 ? size + index : Math.min(index, size - 1L));
  }

  private static Reply pop(Context context, Args args) {
    int pathAt = 2;
    if (args.is(2, "format") && args.size() > 3) {
      JsonReads.checkFormat(args, 3, "strings");
      pathAt = 4;
    }
    JsonCall.checkAtMost(args, pathAt + 2);
    long index = args.size() > pathAt + 1 ? args.integer(pathAt + 1) : -1;
    JsonCall call = new JsonCall(context, args, 1, JsonCall.path(args, pathAt));
    return changeArrays(
        call,
        (array, edits) -> {
          Node element = array.child(clamp(index, array.size()));
          if (element == null) {
            return Reply.NULL;
          }
          edits.remove(element);
          call.charge.accept(element.length());
          return Reply.bulk(element.bytes());
        });
  }

  private static Reply trim(Context context, Args args) {
    long start = args.integer(3);
    long stop = args.integer(4);
    return changeArrays(
        new JsonCall(context, args),
        (array, edits) -> {
          int size = array.size();
          long first = start >= size ? size : clamp(start, size);
          long last = clamp(stop, size);
          if (size == 0 || first > last) {
            edits.replace(array, literal("[]"));
            return Reply.ZERO;
          }
          removeRange(array, 0, first - 1, edits);
          removeRange(array, last + 1, size - 1L, edits);
          return Reply.of(last - first + 1);
        });
  }

  private static void removeRange(Node array, long first, long last, Edits edits) {
    if (first <= last) {
      edits.remove(requireNonNull(array.child(first)), requireNonNull(array.child(last)));
    }
  }
}
