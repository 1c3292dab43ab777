package dev.varve.cli.record;

import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a recorder subscribes to, and where it stores the messages. The options of `varve record`
/// describe the components.
///
/// @param address has no user or password
/// @param maxSize in bytes; 0 for no cap, and null to leave existing tables as they are
/// @param rebirth whether Sparkplug nodes are asked for missed births
/// @param sharedSize whether `maxSize` covers all tables together
public record Subscription(
    URI address,
    List<String> topics,
    @Nullable String table,
    @Nullable Long maxSize,
    @Nullable String timeField,
    boolean binary,
    @Nullable String user,
    @Nullable String password,
    @Nullable Path trusted,
    boolean mqtt5,
    @Nullable String clientId,
    boolean sharedSize,
    List<String> latched,
    @Nullable Path certificate,
    @Nullable Path key,
    boolean rebirth) {
  /// Returns whether the source is an MQTT broker rather than a ROS bridge.
  public boolean isMqtt() {
    return address.getScheme().startsWith("mqtt");
  }

  @Override
  public String toString() {
    return address.toString();
  }
}
