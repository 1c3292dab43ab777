package dev.varve.server.redis.script;

import dev.varve.server.reply.CommandException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The compiled libraries. They follow the stored ones, also after a rollback and on a follower.
///
/// @threads the shard's thread only
public final class Functions {
  static final String BAD_NAME =
      "Library names can only contain letters, numbers, or underscores(_) and must be at least one"
          + " character long";

  private static final Pattern NAME = Pattern.compile("\\w{1,1024}");

  /// A library and its functions in the order of their registration.
  public record Library(String name, byte[] source, List<Program> functions) {}

  private final Engine engine;
  private final StoredLibraries stored;
  private Map<String, Library> libraries = Map.of();

  /// By lower-case name.
  private Map<String, Program> functions = Map.of();

  private byte @Nullable [] stamp;

  public Functions(Engine engine, StoredLibraries stored) {
    this.engine = engine;
    this.stored = stored;
  }

  static boolean isName(String name) {
    return NAME.matcher(name).matches();
  }

  public StoredLibraries stored() {
    return stored;
  }

  public @Nullable Program find(String name) {
    refresh();
    return functions.get(name.toLowerCase(Locale.ROOT));
  }

  /// Returns the libraries, sorted by name.
  public Collection<Library> all() {
    refresh();
    return libraries.values();
  }

  /// Stores libraries and checks them. After an exception, the caller must undo the writes.
  public void add(List<byte[]> sources, boolean replace) {
    for (byte[] source : sources) {
      String name = StoredLibraries.nameOf(source);
      if (!replace && stored.contains(name)) {
        throw CommandException.error("Library '" + name + "' already exists");
      }
      stored.put(source);
    }
    refresh();
  }

  /// Drops the state that libraries keep in their local variables.
  public void unload() {
    libraries = Map.of();
    functions = Map.of();
    stamp = null;
    engine.retain(List.of());
  }

  private void refresh() {
    byte[] current = stored.stamp();
    if (Arrays.equals(current, stamp)) {
      return;
    }
    Map<String, Library> loaded = new TreeMap<>();
    Map<String, Program> named = new HashMap<>();
    try {
      stored.all().forEach((name, source) -> loaded.put(name, compiled(name, source)));
      for (Library library : loaded.values()) {
        for (Program function : library.functions) {
          if (named.put(function.name().toLowerCase(Locale.ROOT), function) != null) {
            throw CommandException.error("Function " + function.name() + " already exists");
          }
        }
      }
      libraries = loaded;
      functions = named;
      stamp = current;
    } finally {
      engine.retain(functions.values());
    }
  }

  private Library compiled(String name, byte[] source) {
    Library known = libraries.get(name);
    if (known != null && Arrays.equals(known.source, source)) {
      return known;
    }
    Map<String, Program> registered = new LinkedHashMap<>();
    engine.runLibrary(
        engine.compile(
            "user_function",
            Shebang.of(source, "Invalid library metadata").body(),
            "Error compiling function: "),
        function -> {
          if (registered.putIfAbsent(function.name().toLowerCase(Locale.ROOT), function) != null) {
            throw new IllegalArgumentException("Function already exists in the library");
          }
        });
    if (registered.isEmpty()) {
      throw CommandException.error("No functions registered");
    }
    return new Library(name, source, List.copyOf(registered.values()));
  }
}
