package dev.varve.cluster.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.StringValue;
import dev.varve.cluster.FormatPage;
import dev.varve.server.reply.Packet;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Frames, parts and the window, without sockets.
final class ConnectionTest {
  private static final TimeLimits LIMITS = new TimeLimits(Duration.ofSeconds(1));

  private final List<Frame> received = new ArrayList<>();
  private final EmbeddedChannel wire = new EmbeddedChannel();
  private final Connection sender = new Connection(wire, LIMITS, _ -> {});

  private Connection receiver() {
    return new Connection(new EmbeddedChannel(), LIMITS, received::add);
  }

  private ByteBuf nextOnWire() {
    wire.runPendingTasks();
    return wire.readOutbound();
  }

  private static ByteBuffer frame(int type, int number, byte[] body) {
    ByteBuffer out = ByteBuffer.allocate(Frame.HEADER_BYTES + body.length);
    return Frame.putHeader(out, type, number, body.length).put(body).flip();
  }

  @Test
  void frames_of_any_size_arrive_whole_and_in_order() throws IOException {
    Random random = new Random(1);
    Connection receiver = receiver();
    List<Frame> sent = new ArrayList<>();
    for (int id = 0; id < 100; id++) {
      int size = id < 40 ? 15_970 + id : random.nextInt(random.nextBoolean() ? 100 : 100_000);
      sent.add(new Frame(id, StringValue.of("x".repeat(size))));
      sender.send(sent.getLast().encode());
    }
    for (ByteBuf next = nextOnWire(); next != null; next = nextOnWire()) {
      byte[] bytes = ByteBufUtil.getBytes(next);
      assertTrue(bytes.length <= 16_010);
      receiver.read(ByteBuffer.wrap(bytes));
      if (bytes[5] == 64) {
        sender.read(frame(65, bytes.length - Frame.HEADER_BYTES, new byte[0]));
      }
    }
    assertEquals(sent, received);
  }

  @Test
  void malformed_frames_are_errors_of_the_connection() {
    assertThrows(
        IOException.class, () -> receiver().read(frame(64, Frame.BYTES_MAX + 1, new byte[9])));
    assertThrows(IOException.class, () -> receiver().read(frame(64, 8, new byte[9])));
    assertThrows(IOException.class, () -> receiver().read(frame(65, 1, new byte[0])));
    Random random = new Random(2);
    Connection receiver = receiver();
    int errors = 0;
    for (int i = 0; i < 3000; i++) {
      byte[] body = new byte[random.nextInt(20)];
      random.nextBytes(body);
      int type = random.nextBoolean() ? random.nextInt(17) : random.nextInt(63, 68);
      ByteBuffer frame = frame(type, random.nextInt(-2, 30), body);
      try {
        receiver.read(random.nextInt(9) == 0 ? frame.limit(random.nextInt(frame.limit())) : frame);
      } catch (IOException expected) {
        errors++;
        receiver = receiver();
      }
    }
    assertTrue(errors > 0 && errors < 3000);
  }

  /// Simulates twenty seconds of a link with an unlimited queue, in steps of a millisecond.
  @ParameterizedTest
  @CsvSource({"12000, 1", "25000, 20", "100000, 1", "2500000, 1", "2500000, 200", "20000000, 100"})
  void the_window_fills_a_link_and_keeps_its_queue_short(long bytesPerSecond, int roundTripMillis)
      throws IOException {
    Window window = new Window(LIMITS.queueing());
    record Part(int bytes, long acknowledgedAt) {}
    Deque<Part> parts = new ArrayDeque<>();
    long freeAt = 0;
    for (long now = 0; now < 20_000_000_000L; now += 1_000_000) {
      while (!parts.isEmpty() && parts.getFirst().acknowledgedAt <= now) {
        window.acknowledge(parts.removeFirst().bytes, now);
      }
      while (window.isOpen(now)) {
        int bytes = window.partBytes();
        window.sent(bytes, now);
        freeAt = Math.max(freeAt, now) + bytes * 1_000_000_000L / bytesPerSecond;
        parts.add(new Part(bytes, freeAt + roundTripMillis * 1_000_000L));
      }
      // The first part is sent before the link's speed is known.
      assertTrue(
          window.acknowledged() == 0 || freeAt - now < LIMITS.electionTimeout().toNanos() / 3,
          "at " + now + ": " + (freeAt - now));
    }
    assertTrue(window.acknowledged() > 16 * bytesPerSecond, () -> "" + window.acknowledged());
  }

  @Test
  void the_format_page_shows_a_real_hello() throws IOException {
    Hello hello =
        new Hello(
            Identity.PROTOCOL,
            UUID.fromString("00112233-4455-6677-8899-aabbccddeeff"),
            List.of(0x1234abcd));
    byte[] call = hello.write(new Packet().flag(false)).toBytes();
    byte[] frame = new Frame(0, Requests.wrap(Hello.SERVICE, call)).encode();
    assertEquals(HexFormat.of().formatHex(frame), FormatPage.example("cluster.md", "A hello"));
    assertEquals(hello, Hello.parse(new Packet.Reader(hello.write(new Packet()).toBytes())));
  }
}
