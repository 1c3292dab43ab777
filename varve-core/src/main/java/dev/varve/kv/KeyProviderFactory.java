package dev.varve.kv;

/// A named source of keys, such as a key management service. Implementations are found with
/// [java.util.ServiceLoader] and selected by `--key-provider NAME:ARGUMENT`.
///
/// @threads safe
public interface KeyProviderFactory {
  /// Returns the name that selects this factory. It contains no colon.
  String name();

  /// Creates a provider.
  ///
  /// @param argument the text after the first colon, or empty
  KeyProvider create(String argument);
}
