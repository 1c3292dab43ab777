package dev.varve.server.redis.dump;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.compat.CommandGenerator;
import dev.varve.server.compat.ReplyText;
import dev.varve.server.datatype.MemoryShard;
import dev.varve.server.reply.Reply;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Round trips and corrupt payloads. `DifferentialTest` exchanges payloads with Redis.
@Tag("slow")
class DumpTest {
  private final MemoryShard shard = new MemoryShard();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set k value",
        "rpush k a 1 b",
        "sadd k a b",
        "hset k a 1 b 2",
        "zadd k 1.5 a inf b",
        "xadd k 1 f v;xadd k 2 g -9;xgroup create k g 0;xreadgroup group g c streams k >"
      })
  void corrupt_payload_is_rejected_or_yields_a_valid_value(String commands) {
    Stream.of(commands.split(";", -1)).forEach(shard::run);
    byte[] payload = dump();
    assertEquals(Reply.OK, restore(payload));
    assertArrayEquals(payload, dump());
    Random random = new Random(1);
    int end = payload.length - Long.BYTES;
    for (int i = 0; i < 2000; i++) {
      byte[] corrupt = payload.clone();
      corrupt[random.nextInt(end)] ^= (byte) random.nextInt(1, 256);
      assertEquals(Reply.error("ERR DUMP payload version or checksum are wrong"), restore(corrupt));
      corrupt[0] = i % 2 == 0 ? corrupt[0] : (byte) random.nextInt(22);
      ByteBuffer.wrap(corrupt)
          .order(ByteOrder.LITTLE_ENDIAN)
          .putLong(end, Dump.checksum(corrupt, end));
      byte[] before = dump();
      if (restore(corrupt) instanceof Reply.Failure) {
        assertArrayEquals(before, dump());
      } else {
        assertEquals(Reply.OK, restore(dump()));
      }
    }
  }

  private byte[] dump() {
    return ReplyText.bytes(shard.call("dump k"));
  }

  private Reply restore(byte[] payload) {
    return shard.call(CommandGenerator.restore("k", payload));
  }
}
