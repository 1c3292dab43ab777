package dev.varve.server.redis.data;

import static dev.varve.server.reply.CommandException.error;

import dev.varve.server.command.Args;
import dev.varve.server.command.Context;
import dev.varve.server.datatype.JsonValue;
import dev.varve.server.datatype.json.Edits;
import dev.varve.server.datatype.json.Node;
import dev.varve.server.datatype.json.Parser;
import dev.varve.server.datatype.json.Path;
import dev.varve.server.datatype.json.Text;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;

/// The document and path of one `JSON.*` command.
final class JsonCall {
  final JsonValue value;
  final Path path;
  final LongConsumer charge;
  private final String event;

  /// Reads the key at position 1 and the path at 2, which defaults to the root.
  JsonCall(Context context, Args args) {
    this(context, args, 1, path(args, 2));
  }

  JsonCall(Context context, Args args, int keyAt, Path path) {
    value = new JsonValue(context.db().entry(args.get(keyAt)));
    this.path = path;
    charge = context.db().allowance()::charge;
    event = args.is(0, "json.forget") ? "json.del" : args.word(0);
  }

  static Path path(Args args, int at) {
    return at < args.size() ? Path.of(args.get(at)) : Path.LEGACY_ROOT;
  }

  static void checkAtMost(Args args, int count) {
    if (args.size() > count) {
      throw CommandException.arity(args.word(0));
    }
  }

  static CommandException noPath() {
    return error("Path does not exist");
  }

  static CommandException noPathOr(String problem) {
    return error("Path does not exist or " + problem);
  }

  static CommandException wrongType(String expected) {
    return new CommandException("WRONGTYPE wrong type of path value - expected " + expected);
  }

  Node parse(byte[] json) {
    return Parser.parse(json, charge);
  }

  Text text() {
    return new Text(0, charge);
  }

  /// Returns the matches.
  ///
  /// @throws CommandException if the key is missing
  List<Node> matches() {
    if (!value.exists()) {
      throw error("could not perform this operation on a key that doesn't exist");
    }
    return path.select(value.root(), charge);
  }

  /// Returns the result for the first match of a legacy path, or an array with all results.
  Reply read(Function<Node, Reply> reader) {
    List<Node> matches = matches();
    if (!path.isLegacy()) {
      return Reply.array(matches.stream().map(reader).toList());
    } else if (matches.isEmpty()) {
      throw noPath();
    }
    return reader.apply(matches.getFirst());
  }

  /// Like [#read], for one kind of value. Another gives null, or `mismatch` with a legacy path.
  Reply read(Node.Kind kind, CommandException mismatch, Function<Node, Reply> reader) {
    return read(node -> {
      if (!node.is(kind) && path.isLegacy()) {
        throw mismatch;
      }
      return node.is(kind) ? reader.apply(node) : Reply.NULL;
    });
  }

  /// Changes the matches that `fits` accepts, and returns the results, with null for the others.
  List<Reply> changeAll(Predicate<Node> fits, BiFunction<Node, Edits, Reply> change) {
    List<Node> matches = matches();
    Edits edits = edits();
    List<Reply> results = new ArrayList<>();
    for (Node node : matches) {
      results.add(fits.test(node) ? change.apply(node, edits) : Reply.NULL);
    }
    save(edits);
    return results;
  }

  /// Like [#changeAll]. A legacy path gives the last result, and fails with `problem` without one.
  Reply change(Predicate<Node> fits, String problem, BiFunction<Node, Edits, Reply> change) {
    List<Reply> changed = new ArrayList<>();
    List<Reply> results =
        changeAll(
            fits,
            (node, edits) -> {
              changed.add(change.apply(node, edits));
              return changed.getLast();
            });
    if (path.isLegacy() && changed.isEmpty()) {
      throw noPathOr(problem);
    }
    return path.isLegacy() ? changed.getLast() : Reply.array(results);
  }

  Edits edits() {
    return new Edits(value.root(), charge);
  }

  /// Applies the changes, and returns whether there were any.
  boolean save(Edits edits) {
    if (!edits.isEmpty()) {
      save(edits.apply());
    }
    return !edits.isEmpty();
  }

  void save(Node document) {
    value.set(document);
    value.announce(event);
  }

  void delete() {
    value.delete();
    value.announce(event);
  }
}
