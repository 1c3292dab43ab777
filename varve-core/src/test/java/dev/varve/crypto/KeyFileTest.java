package dev.varve.crypto;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.KeyFile;
import dev.varve.KeyProviders;
import dev.varve.StoreBuilder;
import dev.varve.Varve;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.KeyProviderFactory;
import dev.varve.kv.Store;
import dev.varve.kv.StoreLockedException;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public final class KeyFileTest {
  private static final String HEX = "0123456789abcdef".repeat(4);

  @TempDir Path root;

  @Test
  void manual_example_creates_and_rotates() {
    Path directory = root.resolve("db");
    Path keyPath = root.resolve("key");
    byte[] key = {1};
    byte[] value = {2};
    EncryptionKey first = KeyFile.create(keyPath).currentKey();

    KeyFile keys = KeyFile.at(keyPath);
    try (Store store = Varve.builder(directory).key(keys).open()) {
      store.keyspace("users").put(key, value);
      keys.addKey();
      store.rotateKey();
    }

    assertEquals(Optional.of(first), keys.findKey(first.id()));
    assertThrows(EncryptionKeyException.class, Varve.builder(directory).key(first)::open);
    try (Store store = Varve.builder(directory).key(keys.currentKey()).open()) {
      assertArrayEquals(value, store.keyspace("users").get(key));
    }
  }

  @Test
  void closed_store_rotates_without_being_opened() {
    KeyFile keys = KeyFile.create(root.resolve("key"));
    StoreBuilder builder = Varve.builder(root.resolve("db")).key(keys);
    try (Store _ = builder.open()) {
      assertFalse(builder.rotateKey());
      keys.addKey();
      assertThrows(StoreLockedException.class, builder::rotateKey);
    }
    assertTrue(builder.rotateKey());
    builder.key(keys.currentKey()).open().close();
  }

  @Test
  void only_the_owner_can_read_a_new_file_and_it_is_never_replaced() throws IOException {
    Path path = root.resolve("key");
    KeyFile.create(path).addKey();
    String text = Files.readString(path);
    assertThrows(UsageException.class, () -> KeyFile.create(path));
    assertEquals(text, Files.readString(path));
    if (path.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(path)));
    }
  }

  @Test
  void editors_do_not_change_the_key() throws IOException {
    for (String text : List.of(HEX, HEX + "\r\n", "\uFEFF# mine\n\n " + HEX.replace('a', 'A'))) {
      Path path = Files.writeString(root.resolve("key"), text);
      assertEquals(EncryptionKey.fromHex(HEX), KeyFile.at(path).currentKey());
    }
  }

  @Test
  void invalid_file_is_rejected_without_showing_or_replacing_it() throws IOException {
    for (String text : List.of("", HEX.substring(1), HEX + "0", HEX + "\nx", HEX.repeat(20_000))) {
      Path path = Files.writeString(root.resolve("key"), text);
      String message =
          assertThrows(EncryptionKeyException.class, KeyFile.at(path)::addKey).getMessage();
      assertTrue(message.contains(path.toString()), message);
      assertFalse(message.contains("456789abcdef"), message);
      assertEquals(text, Files.readString(path));
    }
    assertThrows(EncryptionKeyException.class, KeyFile.at(root)::currentKey);
    assertFalse(EncryptionKey.fromHex(HEX).toString().contains("456789abcdef"));
  }

  @Test
  void providers_are_found_by_name() throws IOException {
    Path services = Files.createDirectories(root.resolve("META-INF/services"));
    Files.writeString(services.resolve(KeyProviderFactory.class.getName()), Hex.class.getName());
    try (URLClassLoader loader =
        new URLClassLoader(new URL[] {root.toUri().toURL()}, getClass().getClassLoader())) {
      assertEquals(EncryptionKey.fromHex(HEX), KeyProviders.named("hex:" + HEX, loader));
      String message =
          assertThrows(UsageException.class, () -> KeyProviders.named("vault:x", loader))
              .getMessage();
      assertTrue(message.contains("'vault'") && message.contains("env, file, hex"), message);
    }
    assertThrows(UsageException.class, () -> KeyProviders.named("env:NO_SUCH_VARIABLE"));
  }

  public static final class Hex implements KeyProviderFactory {
    @Override
    public String name() {
      return "hex";
    }

    @Override
    public KeyProvider create(String argument) {
      return EncryptionKey.fromHex(argument);
    }
  }
}
