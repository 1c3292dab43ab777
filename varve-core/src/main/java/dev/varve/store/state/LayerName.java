package dev.varve.store.state;

import dev.varve.kv.UsageException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The name of a keyspace that a layer owns.
///
/// @param layer the owner
/// @param name the name within the layer
public record LayerName(String layer, String name) {
  private static final String PREFIX = "varve:layer:";
  private static final Pattern LAYER = Pattern.compile("[a-z0-9.-]{1,32}");

  public LayerName {
    if (!LAYER.matcher(layer).matches()) {
      throw new UsageException(
          "a layer's name must be 1 to 32 lower-case letters, digits, dots or hyphens");
    }
    if (name.isEmpty()) {
      throw new UsageException("a keyspace's name must not be empty");
    }
  }

  /// Parses a name from the catalog. Returns null if the keyspace belongs to no layer.
  public static @Nullable LayerName parse(String stored) {
    int colon = stored.startsWith(PREFIX) ? stored.indexOf(':', PREFIX.length()) : -1;
    return colon < 0
        ? null
        : new LayerName(stored.substring(PREFIX.length(), colon), stored.substring(colon + 1));
  }

  /// Returns whether a keyspace holds a user's or a layer's data rather than the store's metadata.
  public static boolean holdsData(String stored) {
    return !OwnKeyspaces.isOwn(stored) || stored.startsWith(PREFIX);
  }

  /// Returns the name in the catalog.
  public String stored() {
    return PREFIX + layer + ":" + name;
  }
}
