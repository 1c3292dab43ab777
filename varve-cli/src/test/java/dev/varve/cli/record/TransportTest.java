package dev.varve.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import com.hivemq.client.mqtt.datatypes.MqttTopic;
import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.Varints;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/// Each message reaches the inbox once, or is counted.
final class TransportTest {
  @AutoClose private final Store store = Varve.inMemory();
  private final Random random = new Random(1);

  private String levels(String... choices) {
    return IntStream.rangeClosed(0, random.nextInt(3))
        .mapToObj(_ -> choices[random.nextInt(choices.length)])
        .collect(Collectors.joining("/"));
  }

  @Test
  void exactly_one_subscription_matches_each_wanted_topic() {
    for (int round = 0; round < 300; round++) {
      Topics topics =
          new Topics(
              Stream.generate(() -> levels("a", "b", "+") + (random.nextInt(4) == 0 ? "/#" : ""))
                  .limit(4)
                  .toList());
      for (String topic :
          Stream.generate(() -> levels("a", "b", "c"))
              .limit(10)
              .filter(topics::matchesExactly)
              .toList()) {
        assertEquals(
            1,
            topics.disjoint().stream()
                .filter(each -> new Topics(List.of(each)).matchesExactly(topic))
                .count(),
            topics + topic);
      }
    }
    assertEquals(List.of("#", "$SYS/#"), new Topics(List.of("a/+", "#", "$SYS/#")).disjoint());
  }

  @Test
  void fragments_are_joined_in_any_order_and_a_lost_message_counts_once() throws IOException {
    Tally tally = new Tally();
    Fragments fragments =
        new Fragments(new Inbox(8000, 1 << 20, store::createSpillFile, tally), tally);
    assertNull(fragments.add("a", 1, 2, "é"));
    for (int i = 0; i < 4; i++) {
      assertNull(fragments.add("large", i, 4, "x".repeat(500)));
    }
    assertNull(fragments.add("unfinished", 0, 2, "x"));
    assertEquals("café", fragments.add("a", 0, 2, "caf").text());
    fragments.close();
    assertEquals(new Recorder.Counts(2, 0, 0, 2), tally.counts());
  }

  @Test
  void large_payloads_become_tokens_however_the_stream_is_split() throws IOException {
    LargePayloads large =
        new LargePayloads(
            true, new Inbox(8 * 400_000, 1 << 30, store::createSpillFile, new Tally()));
    EmbeddedChannel channel = new EmbeddedChannel(large.handler());
    for (int size : new int[] {16, 300_000, 0, 400_001, 400_000, 5}) {
      byte[] payload = new byte[size];
      random.nextBytes(payload);
      ByteBuf packet = Unpooled.buffer().writeByte(0x32);
      for (int rest = size + 6; rest > 0; rest >>= 7) {
        packet.writeByte(rest > 127 ? rest | 128 : rest);
      }
      packet.writeBytes(new byte[] {0, 1, 't', 0, 7, 0}).writeBytes(payload);
      while (packet.isReadable()) {
        channel.writeInbound(
            packet.readRetainedSlice(
                Math.min(packet.readableBytes(), 1 + random.nextInt(1 + packet.readerIndex()))));
      }
      ByteBuf passed = Unpooled.buffer();
      for (ByteBuf part; (part = channel.readInbound()) != null; part.release()) {
        passed.writeBytes(part);
      }
      assertEquals(passed.readableBytes() - 2, passed.getByte(1));
      assertEquals(7, passed.getShort(5));
      try (Frame frame = large.resolve(passed.skipBytes(8).nioBuffer())) {
        assertEquals(
            size > 400_000 ? null : ByteBuffer.wrap(payload),
            frame.fits() ? frame.view(0, frame.size()) : null);
      }
    }
  }

  @Test
  void the_other_topics_of_a_sparkplug_node_are_added_without_overlap() {
    assertEquals(List.of(), SparkplugFilters.missingFrom(List.of("a/b/c/d", "spBv1.0/g/#")));
    assertEquals(
        List.of("spBv1.0/g/NDEATH/n", "spBv1.0/g/DBIRTH/n/+", "spBv1.0/g/DDEATH/n/+"),
        SparkplugFilters.missingFrom(
            List.of("spBv1.0/g/DDATA/n/d", "spBv1.0/g/NBIRTH/n", "spBv1.0/g/NDATA/n")));
  }

  @Test
  void any_topic_and_properties_become_a_packet_that_the_client_accepts() {
    LargePayloads large =
        new LargePayloads(true, new Inbox(1 << 30, 1 << 30, store::createSpillFile, new Tally()));
    EmbeddedChannel channel = new EmbeddedChannel(large.handler());
    for (int round = 0; round < 500; round++) {
      byte[] topic = new byte[round == 0 ? 65_535 : random.nextInt(8)];
      byte[] properties = new byte[random.nextInt(128)];
      random.nextBytes(topic);
      random.nextBytes(properties);
      ByteBuf packet = Unpooled.buffer().writeByte(0x38);
      Varints.put(packet::writeByte, topic.length + properties.length + 4);
      packet.writeShort(topic.length).writeBytes(topic);
      packet.writeByte(properties.length).writeBytes(properties).writeByte(42);
      while (packet.isReadable()) {
        channel.writeInbound(packet.readRetainedSlice(1 + random.nextInt(packet.readableBytes())));
      }
      ByteBuf passed = Unpooled.buffer();
      for (ByteBuf part; (part = channel.readInbound()) != null; part.release()) {
        passed.writeBytes(part);
      }
      assertEquals(0x30, passed.readByte());
      passed.readerIndex(passed.forEachByte(next -> next < 0) + 1);
      String name = passed.readCharSequence(passed.readUnsignedShort(), UTF_8).toString();
      assertEquals(name, MqttTopic.of(name).toString());
      assertEquals(Unpooled.wrappedBuffer(new byte[] {0, 42}), passed);
    }
  }
}
