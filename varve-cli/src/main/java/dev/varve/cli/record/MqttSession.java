package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The name of a store's session on a broker. A copy of the store gets another name, because it
/// would take the messages of its original.
///
/// Each set of topics has its own session, because a session keeps its earlier subscriptions.
final class MqttSession {
  private final Store store;
  private final Keyspace names;
  private final byte[] nameKey;
  private final byte[] ownerKey;

  /// The store's history, and the file key and the path of its directory.
  private final List<String> owner;

  MqttSession(Store store, @Nullable Path directory, Collection<String> topics) {
    this.store = store;
    names = store.keyspace("record:clients");
    UUID id = UUID.nameUUIDFromBytes(String.join("\n", new TreeSet<>(topics)).getBytes(UTF_8));
    nameKey = ("1:" + id).getBytes(UTF_8);
    ownerKey = ("2:" + id).getBytes(UTF_8);
    try {
      owner =
          List.of(
              Long.toHexString(store.history().id()),
              directory == null
                  ? ""
                  : String.valueOf(
                      Files.readAttributes(directory, BasicFileAttributes.class).fileKey()),
              directory == null ? "" : directory.toRealPath().toString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the name, which is durable.
  String open() {
    byte[] name = names.get(nameKey);
    byte[] known = names.get(ownerKey);
    if (name == null) {
      return renew();
    }
    String text = new String(name, UTF_8);
    if (known == null
        ? store.history().parent() == 0
        : isOwner(new String(known, UTF_8).split("\n", 3))) {
      return Arrays.equals(known, ownerBytes()) ? text : save(text);
    }
    Tally.warn(
        "this store is a copy, so it starts its own MQTT session. If it replaces the original, the"
            + " client id "
            + text
            + " has the waiting messages");
    return renew();
  }

  /// A moved directory keeps its file key, and some file systems change that when they are mounted.
  private boolean isOwner(String[] known) {
    return known.length == 3
        && known[0].equals(owner.get(0))
        && (known[1].equals(owner.get(1)) || known[2].equals(owner.get(2)));
  }

  /// Replaces the name.
  String renew() {
    byte[] random = new byte[9];
    new SecureRandom().nextBytes(random);
    return save("varve" + HexFormat.of().formatHex(random));
  }

  private byte[] ownerBytes() {
    return String.join("\n", owner).getBytes(UTF_8);
  }

  private String save(String name) {
    store.write(
        new WriteBatch()
            .put(names, nameKey, name.getBytes(UTF_8))
            .put(names, ownerKey, ownerBytes()));
    store.sync();
    return name;
  }
}
