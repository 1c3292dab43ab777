package dev.varve.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.alipay.sofa.jraft.entity.PeerId;
import dev.varve.kv.UsageException;
import dev.varve.server.cluster.Addresses;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class AddressTest {
  @ParameterizedTest
  @CsvSource({
    "db1:1, db1:1",
    "db1, db1:9",
    "[::1], [::1]:9",
    "[0:0:0:0:0:0:0:1]:7, [::1]:7",
    "[FD00:0::A]:7, [fd00::a]:7",
    "[::ffff:10.0.0.1]:7, 10.0.0.1:7"
  })
  void an_address_has_one_spelling(String given, String expected) {
    assertEquals(expected, Address.parse(given, 9).toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "::1",
        "::1:7",
        "[::]:7",
        "0.0.0.0:7",
        "[db]:7",
        "[fe80::1%lo]:7",
        "[::1]:0",
        "a b:7",
        "[::1"
      })
  void an_ambiguous_or_unreachable_address_is_rejected(String given) {
    assertThrows(UsageException.class, () -> Address.parse(given, 9));
  }

  @Test
  @Tag("slow")
  void random_text_is_rejected_or_survives_every_encoding() {
    Random random = new Random(1);
    List<String> parts =
        List.of("[", "]", ":", "::", "1", "f", "0", ".", "-", "%", "1.2.3.4", "]:7");
    int accepted = 0;
    for (int run = 0; run < 20_000; run++) {
      StringBuilder text = new StringBuilder(random.nextBoolean() ? "[" : "");
      random.ints(random.nextInt(7), 0, parts.size()).forEach(part -> text.append(parts.get(part)));
      Address address;
      try {
        address = Address.parse(text.toString(), 9);
      } catch (UsageException e) {
        continue;
      }
      accepted += address.isIpv6() ? 1 : 0;
      assertEquals(
          address, Address.parse(Addresses.fromRedis(Addresses.toRedis(address.toString()))));
      String raftName = new PeerId(address.toEndpoint(), 5).toString();
      assertEquals(3, raftName.split(":", -1).length);
      assertEquals(address, Address.of(PeerId.parsePeer(raftName).getEndpoint()));
    }
    assertTrue(accepted > 5);
  }
}
