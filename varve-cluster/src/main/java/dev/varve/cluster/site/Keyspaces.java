package dev.varve.cluster.site;

import dev.varve.cluster.storage.ShardStore;

/// Tells the keyspaces that both sites share from those that each keeps for itself.
final class Keyspaces {
  static final String USERS = "varve:layer:redis:users";
  static final String INBOX = "site-inbox";

  /// The key, in [Stored#KEYSPACE], of the primary's layout.
  static final byte[] LAYOUT = {'l'};

  static final String LAYER = "varve.cluster";
  private static final String OWN = "varve:layer:" + LAYER + ":";
  private static final String PROBE = "varve:layer:redis:probe";

  private Keyspaces() {}

  /// Returns the full name of one of the cluster's own keyspaces.
  static String own(String name) {
    return OWN + name;
  }

  static boolean isPlain(String name) {
    return !name.startsWith("varve:");
  }

  static boolean isShared(String name) {
    return !name.startsWith(OWN) && !name.equals(ShardStore.MESSAGES) && !name.equals(PROBE);
  }

  /// Returns whether the shard holds anything that a client wrote.
  static boolean hasUserData(Shard.Data data) {
    return data.shared().stream()
        .filter(each -> !each.name().matches("varve:layer:redis:(?!keys$|users$).*"))
        .anyMatch(each -> !each.isEmpty());
  }
}
