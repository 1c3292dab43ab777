package dev.varve.server.redis.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.KeyspaceView;
import dev.varve.kv.LimitException;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.Cluster;
import dev.varve.server.command.Args;
import dev.varve.server.command.Keys;
import dev.varve.server.command.Texts;
import dev.varve.server.redis.session.Call;
import dev.varve.server.redis.session.CommandTable;
import dev.varve.server.redis.session.Pager;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.writepath.Table;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The `KV.` commands on plain keyspaces, which the Java API and the command line also use. For ACL
/// rules, the name of the keyspace is the key.
final class PlainCommands {
  /// Clients cannot create more, since each costs memory and files.
  private static final int KEYSPACES_MAX = 1024;

  private PlainCommands() {}

  static void addTo(CommandTable table) {
    Keys read = Keys.at(1, Keys.Access.READ);
    Keys write = Keys.at(1, Keys.Access.WRITE);
    String range = " keyspace [FROM key] [TO key] [AT snapshot]";
    table.addStored(
        "kv.create keyspace [options]",
        -2,
        "write no_multi @keyspace audit:2",
        write,
        "Creates a plain keyspace if it is missing, and returns its options.",
        PlainCommands::create);
    table.addStored(
        "kv.options keyspace",
        2,
        "readonly @keyspace",
        Keys.at(1, Keys.Access.ANY),
        "Returns the options of a plain keyspace, or null.",
        (call, args) ->
            call.service
                .store()
                .findKeyspace(name(args.get(1)))
                .map(PlainCommands::options)
                .orElse(Reply.NULL));
    table.addStored(
        "kv.get keyspace key [AT snapshot]",
        -3,
        "readonly fast",
        read,
        "Returns a value of a plain keyspace.",
        PlainCommands::get);
    table.addStored(
        "kv.put keyspace key value",
        4,
        "write fast",
        write,
        "Sets a value in a plain keyspace.",
        (call, args) -> {
          table(call).put(args.get(2), args.get(3));
          return Reply.OK;
        });
    table.addStored(
        "kv.del keyspace key",
        3,
        "write fast",
        write,
        "Deletes a key of a plain keyspace and returns whether it existed.",
        PlainCommands::delete);
    table.addStored(
        "kv.count" + range,
        -2,
        "readonly no_multi",
        read,
        "Counts the entries of a plain keyspace. TO is exclusive.",
        PlainCommands::count);
    table.addStored(
        "kv.scan" + range + " [REV]",
        -2,
        "readonly no_multi",
        read,
        "Opens the connection's cursor on a snapshot of a plain keyspace. TO is exclusive.",
        PlainCommands::scan);
    table.addStored(
        "kv.next keyspace count",
        3,
        "readonly no_multi",
        read,
        "Returns the cursor's next pairs of key and value; none at the end.",
        PlainCommands::next);
    table.add(
        "kv.close",
        1,
        "readonly fast",
        "Closes the connection's cursor or change feed.",
        (call, _) -> {
          call.session.closePager();
          return Reply.OK;
        });
  }

  /// Decodes a keyspace's name. Those of internal keyspaces, such as the users', are rejected.
  static String name(byte[] bytes) {
    String name = new String(bytes, UTF_8);
    if (name.startsWith("varve:") || !Arrays.equals(bytes, name.getBytes(UTF_8))) {
      throw new UsageException("a keyspace's name must be UTF-8 and must not start with 'varve:'");
    }
    return name;
  }

  private static Keyspace keyspace(Call call) {
    String name = name(call.args.get(1));
    return call.service
        .store()
        .findKeyspace(name)
        .orElseThrow(() ->
            new UsageException("there is no keyspace '" + name + "'; create it with KV.CREATE"));
  }

  private static Table table(Call call) {
    return call.service.shard.view().plain(keyspace(call));
  }

  private static Reply options(Keyspace keyspace) {
    return Reply.bulk(keyspace.options().toText());
  }

  /// Reads the store on a worker, and replies once all that it saw is durable.
  private static Reply offload(Call call, Supplier<Reply> work) {
    return call.offload(
        call.service.readWorkers,
        work,
        reply -> {
          call.service.shard.view().notePlainRead();
          return reply;
        });
  }

  private static Reply create(Call call, Args args) {
    Store store = call.service.store();
    String name = name(args.get(1));
    if (store.findKeyspace(name).isEmpty() && store.keyspaces().size() >= KEYSPACES_MAX) {
      throw new LimitException("clients can create at most " + KEYSPACES_MAX + " keyspaces");
    }
    KeyspaceOptions wanted =
        args.size() == 2
            ? KeyspaceOptions.of(store.options().defaultEngine())
            : KeyspaceOptions.parse(String.join("\n", Texts.from(args, 2)));
    return offload(
        call,
        () -> {
          Cluster cluster = call.service.server.cluster();
          if (cluster != null && store.findKeyspace(name).isEmpty()) {
            cluster.createKeyspace(name, wanted);
          }
          return options(args.size() == 2 ? store.keyspace(name) : store.keyspace(name, wanted));
        });
  }

  private static Reply get(Call call, Args args) {
    if (args.size() == 3) {
      return Reply.bulk(table(call).get(args.get(2)));
    } else if (args.size() != 5 || !args.is(3, "at")) {
      throw CommandException.syntax();
    }
    return offload(call, () -> Reply.bulk(Selection.parse(call, 3).view.get(args.get(2))));
  }

  private static Reply delete(Call call, Args args) {
    Table table = table(call);
    boolean existed = table.get(args.get(2)) != null;
    if (existed) {
      table.delete(args.get(2));
    }
    return Reply.of(existed);
  }

  private static Reply count(Call call, Args args) {
    return offload(
        call,
        () -> {
          Selection selection = Selection.parse(call, 2);
          return Reply.of(selection.view.count(selection.range));
        });
  }

  private static Reply scan(Call call, Args args) {
    return open(call, () -> new ScanPager(args.text(1), Selection.parse(call, 2)));
  }

  /// Replaces the session's pager with one that a worker opens.
  static Reply open(Call call, Supplier<Pager> opener) {
    call.session.closePager();
    return call.offload(
        call.service.readWorkers,
        opener,
        pager -> {
          call.session.pager = pager;
          return Reply.OK;
        });
  }

  private static Reply next(Call call, Args args) {
    long count = args.between(2, 1, Long.MAX_VALUE);
    if (call.session.pager instanceof ScanPager pager && pager.keyspace.equals(args.text(1))) {
      return offload(call, () -> pager.page(count));
    }
    throw CommandException.error(
        "no cursor is open on this keyspace, or it was idle for too long; use KV.SCAN");
  }

  /// The entries that a command's options select.
  private record Selection(KeyspaceView view, KeyRange range, boolean reverse) {
    static Selection parse(Call call, int start) {
      Args args = call.args;
      KeyspaceView view = keyspace(call);
      KeyRange range = KeyRange.all();
      boolean reverse = false;
      for (int i = start; i < args.size(); i++) {
        switch (args.word(i)) {
          case "from" -> range = range.intersect(KeyRange.atLeast(args.get(++i)));
          case "to" -> range = range.intersect(KeyRange.lessThan(args.get(++i)));
          case "at" ->
              view =
                  keyspace(call)
                      .at(call.service.store().snapshot(new String(args.get(++i), UTF_8)));
          case "rev" -> reverse = true;
          default -> throw CommandException.syntax();
        }
      }
      return new Selection(view, range, reverse);
    }
  }

  /// A store cursor, which is closed as soon as it reaches its end.
  private static final class ScanPager implements Pager {
    private final String keyspace;
    private final Cursor cursor;
    private final boolean reverse;
    private boolean started;
    private boolean finished;

    ScanPager(String keyspace, Selection selection) {
      this.keyspace = keyspace;
      this.cursor = selection.view.cursor(selection.range);
      this.reverse = selection.reverse;
    }

    @Override
    public @Nullable Reply next() {
      if (finished || !advance()) {
        close();
        return null;
      }
      started = true;
      return Reply.array(Reply.bulk(cursor.key()), Reply.bulk(cursor.value()));
    }

    private boolean advance() {
      if (started) {
        return reverse ? cursor.previous() : cursor.next();
      }
      return reverse ? cursor.seekToLast() : cursor.seekToFirst();
    }

    @Override
    public void close() {
      finished = true;
      cursor.close();
    }
  }
}
