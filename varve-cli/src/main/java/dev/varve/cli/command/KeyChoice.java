package dev.varve.cli.command;

import dev.varve.KeyFile;
import dev.varve.KeyProviders;
import dev.varve.cluster.NodeDirectory;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

/// The options that give the master key of an encrypted store.
public final class KeyChoice {
  /// The commands that would ignore a key and write unencrypted data.
  private static final Set<String> WITHOUT_KEY = Set.of("quickstart", "bench", "keygen");

  @Option(
      names = "--key-file",
      paramLabel = "FILE",
      description = "The store's encryption key, from varve keygen.",
      scope = ScopeType.INHERIT)
  private @Nullable Path file;

  @Option(
      names = "--key-provider",
      paramLabel = "NAME[:ARG]",
      description = "Get the encryption key from env:VARIABLE or a plugin.",
      scope = ScopeType.INHERIT)
  private @Nullable String name;

  private @Nullable KeyProvider provider;

  /// @param isOpenElsewhere whether a server or the shell has the store open
  void check(String command, boolean isOpenElsewhere) {
    if (file != null && name != null) {
      throw new UsageException("give either --key-file or --key-provider");
    }
    if (file == null && name == null) {
      return;
    }
    if (isOpenElsewhere) {
      throw new UsageException("the store is already open; omit --key-file and --key-provider");
    }
    if (WITHOUT_KEY.contains(command)) {
      throw new UsageException(command + " takes no --key-file or --key-provider");
    }
  }

  /// Returns null if no key was given.
  public @Nullable KeyProvider provider() {
    if (provider == null) {
      provider = file != null ? KeyFile.at(file) : name != null ? KeyProviders.named(name) : null;
    }
    return provider;
  }

  /// Returns the cluster nodes in `directory`: itself, or those of `cluster local`.
  public List<NodeDirectory> nodesIn(Path directory) {
    return Stream.concat(Stream.of(directory), LocalNodes.existing(directory).stream())
        .map(path -> new NodeDirectory(path, provider()))
        .filter(NodeDirectory::exists)
        .toList();
  }

  /// Returns the arguments that give a child process the same key.
  public List<String> arguments() {
    return file != null
        ? List.of("--key-file=" + file)
        : name != null ? List.of("--key-provider=" + name) : List.of();
  }
}
