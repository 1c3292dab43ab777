package dev.varve.server.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.kv.EngineKind;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.UsageException;
import dev.varve.server.reply.CommandException;
import dev.varve.server.writepath.Scan;
import dev.varve.server.writepath.Table;
import dev.varve.server.writepath.View;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// The source of the function libraries, as `docs/format/server-functions.md` describes it.
public final class StoredLibraries {
  private static final byte FORMAT = 1;
  private static final byte[] STAMP = {'F'};
  private static final byte[] PREFIX = {'f'};

  private final Table table;

  public StoredLibraries(View view) {
    table = view.table("state", KeyspaceOptions.of(EngineKind.RBTREE));
  }

  /// Returns the name in the first line of a library.
  public static String nameOf(byte[] source) {
    if (!Shebang.starts(source)) {
      throw CommandException.error("Missing library metadata");
    }
    Shebang shebang = Shebang.of(source, "Invalid library metadata");
    String name = null;
    for (String option : shebang.options()) {
      if (!option.toLowerCase(Locale.ROOT).startsWith("name=")) {
        throw CommandException.error("Invalid metadata value given: " + option);
      } else if (name != null) {
        throw CommandException.error(
            "Invalid metadata value, name argument was given multiple times");
      }
      name = option.substring("name=".length()).replaceFirst("^([\"'])(.*)\\1$", "$2");
    }
    if (name == null) {
      throw CommandException.error("Library name was not given");
    } else if (!Functions.isName(name)) {
      throw CommandException.error(Functions.BAD_NAME);
    } else if (!shebang.engine().equalsIgnoreCase("lua")) {
      throw CommandException.error("Engine '" + shebang.engine() + "' not found");
    }
    return name;
  }

  private static byte[] key(String name) {
    return ("f" + name).getBytes(ISO_8859_1);
  }

  /// Returns a value that differs after every change, or null before the first.
  byte @Nullable [] stamp() {
    return table.get(STAMP);
  }

  private void restamp() {
    table.put(
        STAMP,
        ByteBuffer.allocate(Long.BYTES).putLong(ThreadLocalRandom.current().nextLong()).array());
  }

  /// Returns the sources by name, in ascending order.
  public Map<String, byte[]> all() {
    Map<String, byte[]> sources = new TreeMap<>();
    try (Scan scan = table.scan(KeyRange.prefix(PREFIX), false)) {
      while (scan.next()) {
        String name = new String(scan.key(), ISO_8859_1).substring(1);
        if (scan.value()[0] != FORMAT) {
          throw new UsageException(
              "the library '" + name + "' was stored by a newer version of Varve; upgrade");
        }
        sources.put(name, Arrays.copyOfRange(scan.value(), 1, scan.value().length));
      }
    }
    return sources;
  }

  public boolean contains(String name) {
    return Functions.isName(name) && table.get(key(name)) != null;
  }

  /// Adds or replaces a library without compiling it.
  public void put(byte[] source) {
    table.put(
        key(nameOf(source)),
        ByteBuffer.allocate(1 + source.length).put(FORMAT).put(source).array());
    restamp();
  }

  /// Removes a library and returns whether it existed.
  public boolean delete(String name) {
    boolean existed = contains(name);
    if (existed) {
      table.delete(key(name));
      restamp();
    }
    return existed;
  }

  public void clear() {
    table.deleteRange(KeyRange.prefix(PREFIX));
    restamp();
  }
}
