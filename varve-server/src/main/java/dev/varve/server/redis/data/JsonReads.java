package dev.varve.server.redis.data;

import static dev.varve.server.command.Keys.Access.READ;
import static dev.varve.server.redis.data.Family.READS;
import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.command.Handler;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Numbers;
import dev.varve.server.datatype.Type;
import dev.varve.server.datatype.json.Node;
import dev.varve.server.datatype.json.Node.Kind;
import dev.varve.server.datatype.json.Path;
import dev.varve.server.datatype.json.Text;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;

/// The commands that read JSON documents.
final class JsonReads {
  private static final List<String> LAYOUT = List.of("indent", "newline", "space");

  private JsonReads() {}

  static void register(Family table) {
    table.add(
        "json.get key [INDENT text] [NEWLINE text] [SPACE text] [path ...]",
        -2,
        "readonly",
        READS,
        "Returns the values at paths as JSON.",
        JsonReads::get);
    table.add(
        "json.mget key [key ...] path",
        -3,
        "readonly",
        Keys.range(1, -2, 1, READ),
        "Returns the values at a path in several documents.",
        JsonReads::getMany);
    add(table, "json.type", "Returns the types of values.", JsonReads::type);
    add(table, "json.strlen", "Returns the lengths of strings in bytes.", JsonReads::stringLength);
    add(table, "json.arrlen", "Returns the lengths of arrays.", JsonReads::arrayLength);
    add(table, "json.objlen", "Returns the numbers of members.", JsonReads::objectLength);
    add(table, "json.objkeys", "Returns the names of members.", JsonReads::names);
    add(table, "json.resp", "Returns values as nested replies.", JsonReads::nested);
    table.add(
        "json.arrindex key path value [start [stop]]",
        -4,
        "readonly",
        READS,
        "Returns the first position of a value in arrays, or -1.",
        JsonReads::indexOf);
    addDebug(table, "memory key [path]", "Returns the bytes of the values' text.", Node::length);
    addDebug(table, "fields key [path]", "Counts the values inside values.", JsonReads::fields);
    addDebug(table, "depth key [path]", "Returns how deeply values are nested.", Node::height);
  }

  private static void add(Family table, String name, String summary, Handler handler) {
    table.add(
        name + " key [path]",
        -2,
        "readonly",
        READS,
        summary,
        (context, args) -> {
          JsonCall.checkAtMost(args, 3);
          return handler.run(context, args);
        });
  }

  private static void addDebug(
      Family table, String usage, String summary, ToLongFunction<Node> measure) {
    table.add(
        "json.debug|" + usage,
        -3,
        "readonly",
        Keys.at(2, READ),
        summary,
        (context, args) -> {
          JsonCall.checkAtMost(args, 4);
          JsonCall call = new JsonCall(context, args, 2, JsonCall.path(args, 3));
          if (!call.value.exists()) {
            return call.path.isLegacy() ? Reply.ZERO : Reply.EMPTY;
          }
          return call.read(node -> Reply.of(measure.applyAsLong(node)));
        });
  }

  private static long fields(Node node) {
    long count = 0;
    for (Node each = node.first(); each != null; each = each.next()) {
      count += 1 + (each.isContainer() ? fields(each) : 0);
    }
    return node.isContainer() ? count : 1;
  }

  private static Reply get(Context context, Args args) {
    byte[][] layout = {{}, {}, {}};
    Map<String, Path> paths = new LinkedHashMap<>();
    int given = 0;
    for (int i = 2; i < args.size(); i++) {
      if (LAYOUT.contains(args.word(i))) {
        layout[LAYOUT.indexOf(args.word(i))] = args.get(++i);
      } else if (args.is(i, "format") && i + 1 < args.size()) {
        checkFormat(args, ++i, "string");
      } else if (!args.is(i, "noescape")) {
        paths.put(Text.decode(args.get(i)), Path.of(args.get(i)));
        given++;
      }
    }
    JsonCall call =
        new JsonCall(
            context, args, 1, given == 1 ? paths.values().iterator().next() : Path.LEGACY_ROOT);
    if (!call.value.exists()) {
      return Reply.NULL;
    }
    byte[] json = given > 1 ? several(call, paths) : selected(call, call.matches());
    return Reply.bulk(
        layout[0].length + layout[1].length + layout[2].length == 0
            ? json
            : new Text(json.length, call.charge)
                .layOut(json, layout[0], layout[1], layout[2])
                .bytes());
  }

  /// Accepts the name of a command's default format.
  static void checkFormat(Args args, int at, String standard) {
    if (!args.is(at, standard) && !(standard.equals("json") && args.is(at, "string"))) {
      throw error("FORMAT is not supported, except for the default");
    }
  }

  private static byte[] selected(JsonCall call, List<Node> matches) {
    if (call.path.isLegacy() && !matches.isEmpty()) {
      return matches.getFirst().bytes();
    }
    List<Node> texts = matches.stream().map(Node::loaded).toList();
    long size = texts.stream().mapToLong(each -> each.length() + 1L).sum() + 1;
    Text out = new Text((int) Math.min(size, call.value.length() + 2L), call.charge);
    return write(out, texts, call.path.isLegacy()).bytes();
  }

  private static byte[] several(JsonCall call, Map<String, Path> paths) {
    boolean legacy = paths.values().stream().allMatch(Path::isLegacy);
    Text out = call.text().add('{');
    paths.forEach((name, path) ->
        write(
            out.separate().string(name).add(':'),
            path.select(call.value.root(), call.charge),
            legacy));
    return out.add('}').bytes();
  }

  private static Text write(Text out, List<Node> matches, boolean legacy) {
    if (legacy && matches.isEmpty()) {
      throw JsonCall.noPath();
    } else if (legacy) {
      return out.add(matches.getFirst());
    }
    out.add('[');
    matches.forEach(each -> out.separate().add(each));
    return out.add(']');
  }

  private static Reply getMany(Context context, Args args) {
    Path path = Path.of(args.get(args.size() - 1));
    List<Reply> results = new ArrayList<>();
    for (int i = 1; i < args.size() - 1; i++) {
      Reply result = Reply.NULL;
      if (context.db().entry(args.get(i)).type() == Type.JSON) {
        JsonCall call = new JsonCall(context, args, i, path);
        List<Node> matches = call.matches();
        result =
            path.isLegacy() && matches.isEmpty() ? result : Reply.bulk(selected(call, matches));
      }
      results.add(result);
    }
    return Reply.array(results);
  }

  /// Returns whether a legacy path finds nothing, for which some commands return null.
  private static boolean findsNothing(JsonCall call) {
    return call.path.isLegacy() && (!call.value.exists() || call.matches().isEmpty());
  }

  private static Reply type(Context context, Args args) {
    JsonCall call = new JsonCall(context, args);
    Reply types =
        !call.value.exists() || findsNothing(call)
            ? Reply.NULL
            : call.read(node -> Reply.bulk(node.kind().label()));
    return context.resp3() ? Reply.array(types) : types;
  }

  private static Reply stringLength(Context context, Args args) {
    JsonCall call = new JsonCall(context, args);
    return call.path.isLegacy() && !call.value.exists()
        ? Reply.NULL
        : call.read(
            Kind.STRING, JsonCall.wrongType("string"), node -> Reply.of(node.content().length));
  }

  private static Reply arrayLength(Context context, Args args) {
    JsonCall call = new JsonCall(context, args);
    return call.path.isLegacy() && !call.value.exists()
        ? Reply.NULL
        : call.read(Kind.ARRAY, JsonCall.noPathOr("not an array"), node -> Reply.of(node.size()));
  }

  private static Reply objectLength(Context context, Args args) {
    JsonCall call = new JsonCall(context, args);
    if (findsNothing(call)) {
      return Reply.NULL;
    } else if (!call.value.exists()) {
      throw JsonCall.noPathOr("not an object");
    }
    return call.read(Kind.OBJECT, JsonCall.wrongType("object"), node -> Reply.of(node.size()));
  }

  private static Reply names(Context context, Args args) {
    JsonCall call = new JsonCall(context, args);
    if (findsNothing(call)) {
      return Reply.NULL;
    }
    return call.read(
        Kind.OBJECT,
        JsonCall.noPathOr("not an object"),
        object -> {
          List<Reply> names = new ArrayList<>();
          for (Node each = object.first(); each != null; each = each.next()) {
            names.add(charged(call, each.name()));
          }
          return Reply.array(names);
        });
  }

  private static Reply charged(JsonCall call, byte[] bytes) {
    call.charge.accept(bytes.length);
    return Reply.bulk(bytes);
  }

  private static Reply nested(Context context, Args args) {
    JsonCall call = new JsonCall(context, args);
    return call.value.exists() ? call.read(node -> nested(call, node)) : Reply.NULL;
  }

  private static Reply nested(JsonCall call, Node node) {
    call.charge.accept(0);
    return switch (node.kind()) {
      case NULL -> Reply.NULL;
      case BOOLEAN -> new Reply.Simple(Boolean.toString(node.isTrue()));
      case INTEGER, NUMBER -> number(node);
      case STRING -> charged(call, node.content());
      case ARRAY, OBJECT -> {
        boolean named = node.is(Kind.OBJECT);
        List<Reply> items = new ArrayList<>(List.of(new Reply.Simple(named ? "{" : "[")));
        for (Node each = node.first(); each != null; each = each.next()) {
          if (named) {
            items.add(charged(call, each.name()));
          }
          items.add(nested(call, each));
        }
        yield Reply.array(items);
      }
    };
  }

  static Reply number(Node node) {
    return node.isLong() ? Reply.of(node.longValue()) : Numbers.reply(node.doubleValue());
  }

  private static Reply indexOf(Context context, Args args) {
    JsonCall.checkAtMost(args, 6);
    long start = args.size() > 4 ? args.integer(4) : 0;
    long stop = args.size() > 5 ? args.integer(5) : 0;
    JsonCall call = new JsonCall(context, args);
    Node wanted = call.parse(args.get(3));
    if (!call.value.exists()) {
      throw JsonCall.noPath();
    }
    return call.read(
        Kind.ARRAY,
        JsonCall.wrongType("array"),
        array -> {
          int size = array.size();
          long index = JsonWrites.clamp(start, size);
          long end = stop <= 0 ? size + stop : stop;
          for (Node each = array.child(index); each != null && index < end; each = each.next()) {
            if (each.sameAs(wanted)) {
              return Reply.of(index);
            }
            index++;
          }
          return Reply.of(-1);
        });
  }
}
