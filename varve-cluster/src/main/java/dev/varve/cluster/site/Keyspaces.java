package dev.varve.cluster.site;

import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.Keyspace;
import dev.varve.kv.Store;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tells the keyspaces that both sites share from those that each keeps for itself.
final class Keyspaces {
  static final String USERS = "varve:layer:redis:users";
  static final String INBOX = "site-inbox";

  /// The key, in [Stored#KEYSPACE], of the primary's layout.
  static final byte[] LAYOUT = {'l'};

  private static final String LAYER = "varve.cluster";
  private static final String OWN = "varve:layer:" + LAYER + ":";
  private static final String PROBE = "varve:layer:redis:probe";

  private Keyspaces() {}

  /// Returns the full name of one of the cluster's own keyspaces.
  static String own(String name) {
    return OWN + name;
  }

  /// Reads from one of the cluster's own keyspaces.
  static byte @Nullable [] get(Store store, String name, byte[] key) {
    return store.findLayerKeyspace(LAYER, name).map(keyspace -> keyspace.get(key)).orElse(null);
  }

  static Keyspace find(Store store, String name) {
    return store.findLayerKeyspace(LAYER, name).orElseThrow();
  }

  static boolean isPlain(String name) {
    return !name.startsWith("varve:");
  }

  static boolean isShared(String name) {
    return !name.startsWith(OWN) && !name.equals(ShardStore.MESSAGES) && !name.equals(PROBE);
  }

  /// Returns the shared keyspaces of a shard, sorted by name.
  static List<Keyspace> shared(ShardStore data) {
    return data.replicated().stream().filter(keyspace -> isShared(keyspace.name())).toList();
  }

  /// Returns whether the shard holds anything that a client wrote.
  static boolean hasUserData(ShardStore data) {
    return shared(data).stream()
        .filter(each -> !each.name().matches("varve:layer:redis:(?!keys$|users$).*"))
        .anyMatch(each -> !each.isEmpty());
  }
}
