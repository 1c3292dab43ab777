package dev.varve.sync;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.kv.KeyRange;
import dev.varve.sql.catalog.Table;
import dev.varve.sql.storage.outbox.Outbox;
import dev.varve.sql.storage.outbox.SyncGeneration;
import dev.varve.sync.protocol.Bytes;
import dev.varve.sync.protocol.Messages;
import dev.varve.sync.protocol.Shape;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The examples of `docs/format/sync.md` are what the code writes.
class SyncPageTest {
  private static final HexFormat HEX = HexFormat.of();

  private static String body(int kind, Bytes.Out content) {
    byte[] message = Messages.seal(kind, content);
    ByteBuffer body = Messages.open(message, _ -> {}).body().buffer();
    byte[] bytes = new byte[body.remaining()];
    body.get(bytes);
    return HEX.formatHex(message, 0, 3) + HEX.formatHex(bytes);
  }

  @Test
  void stored_records_and_messages_match_the_page() throws IOException {
    String[] blocks =
        Files.readString(Path.of("../docs/format/sync.md")).split("```(sql|text)?", -1);
    List<String> examples =
        List.of(3, 5, 7, 9).stream().map(i -> blocks[i].replaceAll("#.*|\\s", "")).toList();
    try (Node device = new Node()) {
      device.run(blocks[1].strip().split(";\n", -1));
      Table table = device.session.schema().table("t");
      Shape shape = Shape.of("r", "public", table);
      assertEquals(
          examples.get(0),
          HEX.formatHex(
              device
                  .store
                  .findLayerKeyspace("sql", "catalog")
                  .orElseThrow()
                  .entries(KeyRange.prefix(new byte[] {'p'}), 1)
                  .getFirst()
                  .value()));
      try (Outbox outbox = device.database.outbox("t", "")) {
        Outbox.Batch taken = outbox.next(Outbox.Scope.ALL, 1000);
        byte[] state =
            device
                .store
                .findLayerKeyspace("sql", "btree")
                .orElseThrow()
                .get(
                    HEX.parseHex(
                        "fe%08x01"
                            .formatted((Integer.MAX_VALUE - table.id()) ^ Integer.MIN_VALUE)));
        // The token and the origin are random, and the time is now.
        ByteBuffer.wrap(state).putLong(18, 9).putLong(42, 1000).putLong(66, 3);
        assertEquals(examples.get(1), HEX.formatHex(state));
        Messages.Claim claim = new Messages.Claim(3, new SyncGeneration(0, false, Long.MAX_VALUE));
        assertEquals(
            examples.get(2),
            body(
                Messages.HELLO,
                Messages.greeting(shape, table, claim, new Outbox.Writer(6, 0, 0, 0))));
        Outbox.Progress progress = new Outbox.Progress(0, 0, Duration.ofMillis(20));
        Outbox.Batch batch = new Outbox.Batch(table, 3, 9, taken.changes(), 0, progress, false);
        assertEquals(
            examples.get(3), body(Messages.BATCH, Messages.rows(shape, 5, batch, batch.changes())));
      }
    }
  }
}
