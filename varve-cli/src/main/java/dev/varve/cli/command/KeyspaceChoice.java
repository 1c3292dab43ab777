package dev.varve.cli.command;

import dev.varve.cli.text.Nearest;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that say which keyspace.
public final class KeyspaceChoice {
  @Option(
      names = {"-k", "--keyspace"},
      paramLabel = "KEYSPACE",
      required = true,
      description = "The keyspace.")
  private String name = "";

  public String name() {
    return name;
  }

  /// The keyspace, which must exist.
  public Keyspace existing(Store store) {
    return find(store, name);
  }

  /// The keyspace of a name, which must exist.
  public static Keyspace find(Store store, String name) {
    Optional<Keyspace> found = store.findKeyspace(name);
    if (found.isEmpty()) {
      throw new AbsentException(
          "there is no keyspace '"
              + name
              + "'; "
              + Nearest.hint(name, store.keyspaces().stream().map(Keyspace::name).toList()));
    }
    return found.get();
  }

  /// Options of commands that write.
  public static final class Writing {
    @Option(
        names = "--engine",
        paramLabel = "KIND",
        description =
            "The engine for a new keyspace: array, rbtree, hash, btree or lsm. Default: the store's"
                + " setting, initially lsm.")
    private @Nullable String engine;

    @Option(
        names = "--preset",
        paramLabel = "PRESET",
        description = "Tuning for a new lsm keyspace: read-optimized, write-optimized or edge.")
    private @Nullable String preset;

    @Option(
        names = "--durability",
        paramLabel = "LEVEL",
        description =
            "sync, group, periodic or none. Default: the store's setting, initially group.")
    private @Nullable String durability;

    /// The keyspace, made when there is none.
    public Keyspace existingOrNew(Store store, String name) {
      KeyspaceOptions options = options();
      return options == null ? store.keyspace(name) : store.keyspace(name, options);
    }

    /** What a keyspace is made with, or null for the store's default. */
    private @Nullable KeyspaceOptions options() {
      @Nullable EngineKind kind = engine == null ? null : KeyspaceOptions.engineKind(engine);
      if (preset == null) {
        return kind == null ? null : KeyspaceOptions.of(kind);
      }
      KeyspaceOptions options = KeyspaceOptions.preset(KeyspaceOptions.presetOf(preset));
      if (kind != null && kind != options.engine()) {
        throw new UsageException(
            "the preset " + preset + " requires the lsm engine, not " + engine);
      }
      return options;
    }

    /// The level.
    public Durability durability(Store store) {
      return durability == null
          ? store.options().durability()
          : StoreOptions.durabilityOf(durability);
    }

    /// Checks the names before a store is opened, or even made, for nothing.
    public void check() {
      KeyspaceOptions _ = options();
      if (durability != null) {
        StoreOptions.durabilityOf(durability);
      }
    }
  }
}
