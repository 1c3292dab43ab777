package dev.varve.cluster.net;

import java.lang.reflect.Field;
import java.util.List;
import java.util.UUID;

/// Creates nodes that claim another version of the protocol.
public final class OtherProtocols {
  private OtherProtocols() {}

  public static Identity identity(UUID cluster, int protocol) throws ReflectiveOperationException {
    Identity identity = new Identity(cluster, _ -> {});
    Field own = Identity.class.getDeclaredField("own");
    own.setAccessible(true);
    own.set(identity, new Hello(protocol, cluster, List.of()));
    return identity;
  }
}
