package dev.varve.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.cluster.net.Address;
import dev.varve.kv.UsageException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class PeerListTest {
  private static final InetAddress ANY = InetAddress.ofLiteral("0.0.0.0");
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
  private static final InetAddress ELSEWHERE = InetAddress.ofLiteral("192.0.2.77");

  private final PeerList list = PeerList.parse(List.of("a,b", "c:18000 a,"), 17_000);
  private final Map<String, InetAddress> names = new HashMap<>();

  private Optional<String> self(InetAddress bind, int port, Address saved) {
    return list.findSelf(bind, port, saved, host -> Stream.ofNullable(names.get(host)).toList())
        .map(Address::host);
  }

  @Test
  void entries_are_separated_by_commas_or_spaces_and_default_to_the_own_port() {
    assertEquals("[a:17000, b:17000, c:18000]", list.peers().toString());
  }

  @Test
  void a_node_waits_until_its_name_resolves() {
    assertEquals(Optional.empty(), self(ANY, 17_000, null));
    names.put("a", ELSEWHERE);
    assertEquals(Optional.empty(), self(ANY, 17_000, null));
    names.put("b", LOOPBACK);
    names.put("c", LOOPBACK);
    assertEquals(Optional.of("b"), self(ANY, 17_000, null));
    assertEquals(Optional.of("c"), self(LOOPBACK, 18_000, null));
  }

  @Test
  void an_existing_node_keeps_its_name_unless_another_leads_to_it() {
    Address saved = new Address("a", 17_000);
    assertEquals(Optional.of("a"), self(ANY, 17_000, saved));
    names.put("b", LOOPBACK);
    assertEquals(Optional.of("b"), self(ANY, 17_000, saved));
  }

  @Test
  void a_node_must_be_listed_exactly_once() {
    names.putAll(Map.of("a", LOOPBACK, "b", LOOPBACK, "c", ELSEWHERE));
    assertThrows(UsageException.class, () -> self(ANY, 17_000, null));
    assertThrows(UsageException.class, () -> self(ANY, 19_000, null));
    assertThrows(UsageException.class, () -> self(LOOPBACK, 18_000, null));
    assertEquals(Optional.empty(), self(ANY, 18_000, new Address("c", 18_000)));
  }
}
