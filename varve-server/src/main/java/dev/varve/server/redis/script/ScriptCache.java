package dev.varve.server.redis.script;

import dev.varve.lua.vm.Closure;
import dev.varve.server.reply.CommandException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.EnumSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The compiled scripts by SHA-1. The least recently used ones leave when a quarter of the scripts'
/// memory is full; a client then sends the text again, as it does after a restart.
public final class ScriptCache {
  private static final int ENTRY_BYTES = 512;

  private record Cached(Program program, long bytes) {}

  private final Engine engine;
  private final LinkedHashMap<String, Cached> scripts = new LinkedHashMap<>(16, 0.75f, true);
  private long bytes;

  public ScriptCache(Engine engine) {
    this.engine = engine;
  }

  static String sha1(byte[] text) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(text));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /// Returns the script with a lower-case SHA-1, or null.
  public @Nullable Program find(String sha) {
    Cached cached = scripts.get(sha);
    return cached == null ? null : cached.program;
  }

  /// Returns a script, compiling it if it is new.
  public Program load(byte[] source) {
    String sha = sha1(source);
    Program known = find(sha);
    if (known != null) {
      return known;
    }
    Shebang shebang = Shebang.starts(source) ? Shebang.of(source, "Invalid script shebang") : null;
    Set<ScriptFlag> flags = shebang == null ? Set.of() : flags(shebang);
    Closure body =
        engine.compile(
            "user_script",
            shebang == null ? source : shebang.body(),
            "Error compiling script (new function): ");
    Cached added =
        new Cached(
            new Program(sha, false, body, shebang != null, flags, null),
            ENTRY_BYTES + body.prototype().totalBytes());
    bytes += added.bytes;
    while (!scripts.isEmpty() && bytes > engine.memoryLimit() / 4) {
      bytes -= scripts.pollFirstEntry().getValue().bytes;
    }
    scripts.put(sha, added);
    engine.chargeCache(bytes);
    return added.program;
  }

  private static Set<ScriptFlag> flags(Shebang shebang) {
    if (!shebang.engine().equalsIgnoreCase("lua")) {
      throw CommandException.error("Unexpected engine in script shebang: #!" + shebang.engine());
    }
    Set<ScriptFlag> flags = EnumSet.noneOf(ScriptFlag.class);
    for (String option : shebang.options()) {
      if (!option.startsWith("flags=")) {
        throw CommandException.error("Unknown lua shebang option: " + option);
      }
      String list = option.substring("flags=".length());
      for (String label : list.isEmpty() ? new String[0] : list.split(",", -1)) {
        flags.add(
            ScriptFlag.named(label)
                .orElseThrow(
                    () -> CommandException.error("Unexpected flag in script shebang: " + label)));
      }
    }
    return flags;
  }

  public int size() {
    return scripts.size();
  }

  public long bytes() {
    return bytes;
  }

  public void clear() {
    scripts.clear();
    bytes = 0;
    engine.chargeCache(0);
  }
}
