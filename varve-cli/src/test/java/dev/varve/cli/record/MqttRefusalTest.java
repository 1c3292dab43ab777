package dev.varve.cli.record;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.kv.Store;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Plays a broker that refuses a subscription, which Mosquitto's access lists never do.
@Tag("slow")
@Timeout(120)
final class MqttRefusalTest {
  /// Returns the body of the next packet, which must be short, in hexadecimal.
  private static String read(Socket client) throws IOException {
    int length = client.getInputStream().readNBytes(2)[1];
    return HexFormat.of().formatHex(client.getInputStream().readNBytes(length));
  }

  private static void send(Socket client, String hex) throws IOException {
    client.getOutputStream().write(HexFormat.of().parseHex(hex));
  }

  @Test
  void the_other_topics_are_recorded() throws IOException {
    try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Store store = Varve.inMemory();
        Recorder recorder =
            new Recorder(
                store,
                null,
                BridgeTest.subscription("mqtt://127.0.0.1:" + broker.getLocalPort(), "a", "b"))) {
      recorder.start();
      try (Socket client = broker.accept()) {
        var _ = read(client);
        send(client, "2003000000");
        // The first is not authorized, and the second gets QoS 1.
        send(client, "9004" + read(client).substring(0, 4) + "0087");
        send(client, "9004" + read(client).substring(0, 4) + "0001");
        send(client, "3207" + "000162" + "0005" + "00" + "31");
        assertEquals("0005", read(client).substring(0, 4));
        assertEquals(new Recorder.Counts(1, 1, 0, 0), recorder.counts());
      }
    }
  }
}
