package dev.varve.server.datatype;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Limits;
import dev.varve.server.command.Args;
import dev.varve.server.command.Command;
import dev.varve.server.command.Context;
import dev.varve.server.command.Handler;
import dev.varve.server.compat.ReplyText;
import dev.varve.server.redis.data.DataCommands;
import dev.varve.server.redis.upgrade.DataUpgrade;
import dev.varve.server.reply.CommandException;
import dev.varve.server.reply.Reply;
import dev.varve.server.tuning.Shortcut;
import dev.varve.server.tuning.Tuning;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.Table;
import dev.varve.server.writepath.View;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs data commands on sorted maps with a manual clock, and counts their accesses.
public final class MemoryShard implements View, Context, KeyListener {
  static final Tuning WITHOUT_LOGS = new Tuning(Map.of(), Set.of(Shortcut.CHANGE_LOG));

  final Map<String, NavigableMap<byte[], byte[]>> tables = new TreeMap<>();
  final Set<String> changedKeys = new HashSet<>();
  long now = 1_000_000;
  long reads;
  long readBytes;
  long writes;
  long writtenBytes;
  long scans;
  int selected;

  private final Map<String, Command<Handler>> commands =
      DataCommands.all().stream().collect(Collectors.toMap(Command::name, each -> each));
  private final List<Runnable> undo = new ArrayList<>();
  private final Tuning tuning;
  private Databases databases;
  private long epoch;

  public MemoryShard() {
    this(Tuning.STANDARD);
  }

  MemoryShard(Tuning tuning) {
    this.tuning = tuning;
    databases = new Databases(this, new DataUpgrade(), this, 4 << 20);
  }

  @Override
  public Tuning tuning() {
    return tuning;
  }

  /// Runs a command whose words are separated by spaces.
  public String run(String line) {
    return ReplyText.of(call(line));
  }

  public Reply call(String line) {
    return call(Args.of(line.split(" ", -1)));
  }

  public Reply call(Args args) {
    undo.clear();
    changedKeys.clear();
    databases.begin(now);
    try {
      return find(args).orElseThrow(CommandException::syntax).handler().run(this, args);
    } catch (CommandException e) {
      discardLastCommand();
      return e.reply();
    }
  }

  Optional<Command<Handler>> find(Args args) {
    String name =
        args.word(0)
            + (commands.containsKey(args.word(0)) || args.size() == 1 ? "" : "|" + args.word(1));
    return Optional.ofNullable(commands.get(name)).filter(command -> command.accepts(args.size()));
  }

  /// Runs one step of the background work that needs disk space, as a command of its own.
  boolean writeBack() {
    undo.clear();
    return databases.writeBack(now);
  }

  /// Forgets everything but the tables, as a restart does.
  void reopen() {
    databases = new Databases(this, new DataUpgrade(), this, 4 << 20);
  }

  /// Continues on a copy of another shard's tables.
  void copyFrom(MemoryShard other) {
    other.tables.forEach((name, table) -> tables.put(name, new TreeMap<>(table)));
    reopen();
  }

  void discardLastCommand() {
    undo.reversed().forEach(Runnable::run);
    epoch++;
  }

  /// Finishes expiry and cleanup, and returns the number of data entries left.
  int settle() {
    while (databases.maintain(now) || databases.writeBack(now)) {
      undo.clear();
    }
    return Stream.of("keys", "parts", "expiry").mapToInt(name -> tables.get(name).size()).sum();
  }

  @Override
  public Table table(String name, KeyspaceOptions options) {
    return new MapTable(tables.computeIfAbsent(name, _ -> new TreeMap<>(Arrays::compareUnsigned)));
  }

  @Override
  public long epoch() {
    return epoch;
  }

  @Override
  public Databases databases() {
    return databases;
  }

  @Override
  public int selected() {
    return selected;
  }

  @Override
  public boolean resp3() {
    return false;
  }

  @Override
  public boolean mayReadAllKeys() {
    return true;
  }

  @Override
  public void block(List<byte[]> keys, long timeoutMillis, Args retry) {}

  @Override
  public boolean isRetry() {
    return false;
  }

  @Override
  public void changed(int db, byte[] key) {
    changedKeys.add(new String(key, ISO_8859_1));
  }

  @Override
  public void replaced(int db) {}

  private final class MapTable implements Table {
    private final NavigableMap<byte[], byte[]> map;

    MapTable(NavigableMap<byte[], byte[]> map) {
      this.map = map;
    }

    @Override
    public byte[] get(byte[] key) {
      reads++;
      byte[] value = map.get(key);
      readBytes += value == null ? 0 : value.length;
      return value;
    }

    @Override
    public void put(byte[] key, byte[] value) {
      writtenBytes += value.length;
      record(key, map.put(key, value));
    }

    @Override
    public void delete(byte[] key) {
      record(key, map.remove(key));
    }

    private void record(byte[] key, byte[] old) {
      Limits.checkKey(key);
      writes++;
      writtenBytes += key.length;
      undo.add(() -> map.compute(key, (_, _) -> old));
    }

    @Override
    public void deleteRange(KeyRange range) {
      List.copyOf(map.subMap(range.from(), range.to()).keySet()).forEach(this::delete);
    }

    @Override
    public Scan scan(KeyRange range, boolean reverse) {
      assertFalse(reverse);
      scans++;
      return new Scan() {
        private Map.Entry<byte[], byte[]> at;

        @Override
        public boolean next() {
          at = at == null ? map.ceilingEntry(range.from()) : map.higherEntry(at.getKey());
          return at != null && range.contains(at.getKey());
        }

        @Override
        public byte[] key() {
          return at.getKey();
        }

        @Override
        public byte[] value() {
          readBytes += at.getValue().length;
          return at.getValue();
        }

        @Override
        public void close() {}
      };
    }
  }
}
