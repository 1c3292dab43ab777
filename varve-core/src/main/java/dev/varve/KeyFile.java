package dev.varve;

import dev.varve.fs.SecretFile;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/// A text file of master keys, one per line as 64 hexadecimal digits. The first key is the current
/// one. Blank lines and lines that start with `#` are ignored.
///
/// The file is read on each call, so a running store sees a key that was added later.
///
/// @threads safe
public final class KeyFile implements KeyProvider {
  private static final int BYTES_MAX = 1 << 20;

  private final Path path;

  /** The keys of the last read. A pipe can be read only once. */
  private volatile List<EncryptionKey> known = List.of();

  private KeyFile(Path path) {
    this.path = path.toAbsolutePath();
  }

  /// Returns the provider for a file. Performs no I/O.
  public static KeyFile at(Path path) {
    return new KeyFile(path);
  }

  /// Creates a file with one new key. Only its owner may read it.
  ///
  /// @throws UsageException if the file exists
  /// @throws StoreIoException if an I/O error occurs
  public static KeyFile create(Path path) {
    try {
      SecretFile.create(path, entry(EncryptionKey.generate(), ""));
    } catch (FileAlreadyExistsException e) {
      throw new UsageException(
          path + " exists. It was not replaced, because data encrypted with it would be lost");
    } catch (IOException e) {
      throw new StoreIoException("the key file " + path + " cannot be created", e);
    }
    return at(path);
  }

  /// Generates a key and makes it the current one. The earlier keys stay in the file.
  ///
  /// @throws EncryptionKeyException if the file is missing or invalid
  /// @throws StoreIoException if it cannot be written
  public EncryptionKey addKey() {
    String text = read();
    List<EncryptionKey> _ = parse(text);
    EncryptionKey key = EncryptionKey.generate();
    try {
      SecretFile.replace(path, entry(key, text));
    } catch (IOException e) {
      throw new StoreIoException("the key file " + path + " cannot be written", e);
    }
    return key;
  }

  @Override
  public EncryptionKey currentKey() {
    return keys().getFirst();
  }

  @Override
  public Optional<EncryptionKey> findKey(String id) {
    return keys().stream().filter(key -> key.id().equals(id)).findFirst();
  }

  private static byte[] entry(EncryptionKey key, String rest) {
    String text = "# Varve " + key + "\n" + HexFormat.of().formatHex(key.bytes()) + "\n" + rest;
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private List<EncryptionKey> keys() {
    if (known.isEmpty() || !SecretFile.isPipe(path)) {
      known = parse(read());
    }
    return known;
  }

  private String read() {
    byte[] bytes;
    try {
      bytes = SecretFile.read(path, BYTES_MAX + 1);
    } catch (NoSuchFileException e) {
      throw invalid("does not exist. Check the path; varve keygen creates a key for a new store");
    } catch (AccessDeniedException e) {
      throw invalid("cannot be read: permission denied");
    } catch (IOException e) {
      throw invalid("cannot be read: " + e.getMessage());
    }
    if (bytes.length > BYTES_MAX) {
      throw invalid("is larger than " + BYTES_MAX + " bytes");
    }
    return new String(bytes, StandardCharsets.UTF_8);
  }

  private List<EncryptionKey> parse(String text) {
    List<EncryptionKey> keys = new ArrayList<>();
    List<String> lines = text.replace("\uFEFF", "").lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (!line.isEmpty() && !line.startsWith("#")) {
        try {
          keys.add(EncryptionKey.fromHex(line));
        } catch (UsageException e) {
          throw invalid("has no key in line " + (i + 1) + ": " + e.getMessage());
        }
      }
    }
    if (keys.isEmpty()) {
      throw invalid("has no key");
    }
    return List.copyOf(keys);
  }

  private EncryptionKeyException invalid(String problem) {
    return new EncryptionKeyException(path, this + " " + problem);
  }

  @Override
  public String toString() {
    return "the key file " + path;
  }
}
