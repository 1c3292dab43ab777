package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Ran;
import dev.varve.cli.Running;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// A broker that sends its backlog without waiting, as Mosquitto 2.0 does after a reconnection.
@Timeout(600)
@Tag("slow")
final class MqttBacklogTest {
  private static final int MESSAGES = 60_000;

  /// Just above what the recorder may leave unacknowledged. With all 65,535, a recorder without
  /// that limit would fail only on a busy machine.
  private static final int IDENTIFIERS = 16_384;

  private static final int PUBACK = 0x40;
  private static final int PUBLISH_AGAIN = 0x3a;

  @Test
  void repeated_packet_identifiers_lose_no_message(@TempDir Path directory) throws Exception {
    try (ServerSocket broker = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Running recorder =
            new Running(
                Map.of(),
                List.of(
                    "-d",
                    directory.toString(),
                    "record",
                    "mqtt://127.0.0.1:" + broker.getLocalPort(),
                    "--topic",
                    "t"));
        Socket client = broker.accept()) {
      InputStream in = new BufferedInputStream(client.getInputStream());
      readPacket(in);
      FutureTask<Boolean> sending = new FutureTask<>(() -> send(client));
      Thread.ofPlatform().start(sending);
      for (int acknowledged = 0; acknowledged < MESSAGES; ) {
        acknowledged += readPacket(in) == PUBACK ? 1 : 0;
      }
      sending.get();
      recorder.stop();
    }
    Ran counts =
        Ran.varve(
            "-d",
            directory.toString(),
            "sql",
            "--csv",
            "SELECT count(*), count(DISTINCT value) FROM t");
    assertEquals(MESSAGES + "," + MESSAGES, counts.lines().getLast());
  }

  /// Reads a packet of under 128 bytes, and returns its first byte.
  private static int readPacket(InputStream in) throws IOException {
    int kind = in.read();
    assertTrue(kind >= 0, "the recorder has disconnected");
    in.skipNBytes(in.read());
    return kind;
  }

  private static boolean send(Socket client) throws IOException {
    // The CONNACK turns off the keep-alive, which this broker would not answer.
    ByteBuffer out =
        ByteBuffer.allocate(16 * MESSAGES).put(new byte[] {0x20, 6, 1, 0, 3, 0x13, 0, 0});
    for (int n = 0; n < MESSAGES; n++) {
      byte[] payload = Integer.toString(n).getBytes(UTF_8);
      out.put(new byte[] {PUBLISH_AGAIN, (byte) (6 + payload.length), 0, 1, 't'});
      out.putShort((short) (1 + n % IDENTIFIERS)).put((byte) 0).put(payload);
    }
    client.getOutputStream().write(out.array(), 0, out.position());
    return true;
  }
}
