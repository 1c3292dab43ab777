package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.Keyspace;
import dev.varve.kv.Place;
import dev.varve.kv.Store;
import dev.varve.kv.WriteBatch;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.TreeSet;
import java.util.UUID;

/// The name of a store's session on a broker. A copy of the store gets another name, because it
/// would take the messages of its original.
///
/// Each set of topics has its own session, because a session keeps its earlier subscriptions.
final class MqttSession {
  private final Store store;
  private final Keyspace names;
  private final byte[] nameKey;
  private final byte[] ownerKey;

  private final String history;
  private final Place place;

  MqttSession(Store store, Collection<String> topics) {
    this.store = store;
    names = store.keyspace("record:clients");
    UUID id = UUID.nameUUIDFromBytes(String.join("\n", new TreeSet<>(topics)).getBytes(UTF_8));
    nameKey = ("1:" + id).getBytes(UTF_8);
    ownerKey = ("2:" + id).getBytes(UTF_8);
    history = Long.toHexString(store.history().id());
    place = store.place();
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
        : isOwner(new String(known, UTF_8).split("\n", 2))) {
      return Arrays.equals(known, ownerBytes()) ? text : save(text);
    }
    Tally.warn(
        "this store is a copy, so it starts its own MQTT session. If it replaces the original, the"
            + " client id "
            + text
            + " has the waiting messages");
    return renew();
  }

  private boolean isOwner(String[] known) {
    return known.length == 2 && known[0].equals(history) && Place.parse(known[1]).isSame(place);
  }

  /// Replaces the name.
  String renew() {
    byte[] random = new byte[9];
    new SecureRandom().nextBytes(random);
    return save("varve" + HexFormat.of().formatHex(random));
  }

  private byte[] ownerBytes() {
    return (history + "\n" + place.text()).getBytes(UTF_8);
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
