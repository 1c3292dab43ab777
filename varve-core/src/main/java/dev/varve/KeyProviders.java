package dev.varve;

import dev.varve.kv.EncryptionKey;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.KeyProviderFactory;
import dev.varve.kv.UsageException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.ServiceLoader;

/// Finds key providers by name.
///
/// @threads stateless
public final class KeyProviders {
  private KeyProviders() {}

  /// As [#named(String, ClassLoader)], with the calling thread's context class loader.
  public static KeyProvider named(String specification) {
    return named(specification, Thread.currentThread().getContextClassLoader());
  }

  /// Creates the provider that `NAME` or `NAME:ARGUMENT` selects. `file:PATH` is a [KeyFile], and
  /// `env:VARIABLE` reads one key as hexadecimal digits from the environment. Any other name is
  /// that of a [KeyProviderFactory] that `loader` finds as a service.
  ///
  /// @throws UsageException if there is no such provider, or the argument is invalid
  public static KeyProvider named(String specification, ClassLoader loader) {
    String[] parts = specification.split(":", 2);
    String argument = parts.length == 2 ? parts[1] : "";
    return switch (parts[0]) {
      case "file" -> KeyFile.at(Path.of(argument));
      case "env" -> fromEnvironment(argument);
      default -> fromService(parts[0], argument, loader);
    };
  }

  private static KeyProvider fromEnvironment(String variable) {
    String text = System.getenv(variable);
    if (text == null) {
      throw new UsageException("the environment variable '" + variable + "' is not set");
    }
    return EncryptionKey.fromHex(text);
  }

  private static KeyProvider fromService(String name, String argument, ClassLoader loader) {
    List<String> names = new ArrayList<>(List.of("env", "file"));
    for (KeyProviderFactory factory : ServiceLoader.load(KeyProviderFactory.class, loader)) {
      if (factory.name().equals(name)) {
        return factory.create(argument);
      }
      names.add(factory.name());
    }
    throw new UsageException(
        "there is no key provider '"
            + name
            + "'; the available ones are "
            + String.join(", ", names)
            + ". Is its plugin installed?");
  }
}
