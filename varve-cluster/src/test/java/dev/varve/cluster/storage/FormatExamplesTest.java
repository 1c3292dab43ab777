package dev.varve.cluster.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.cluster.FormatPage;
import dev.varve.kv.Change;
import dev.varve.kv.UsageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

final class FormatExamplesTest {
  private static final HexFormat HEX = HexFormat.of();

  @Test
  void the_log_entry_on_the_page_is_written_and_read() throws IOException {
    String shown = FormatPage.example("cluster.md", "A log entry");
    List<Change> changes =
        List.of(
            new Change.Put("a", new byte[] {'k'}, new byte[] {'v'}),
            new Change.Delete("a", new byte[] {'x'}));
    assertEquals(shown, HEX.formatHex(EntryCodec.encode(changes).array()));
    List<Change> read = EntryCodec.decode(ByteBuffer.wrap(HEX.parseHex(shown)));
    assertEquals(shown, HEX.formatHex(EntryCodec.encode(read).array()));
  }

  @Test
  void the_charter_on_the_page_is_written_and_read() throws IOException {
    String shown = FormatPage.example("cluster.md", "A charter");
    Charter charter =
        new Charter(Charter.VERSION, UUID.fromString("00112233-4455-6677-8899-aabbccddeeff"), 3);
    assertEquals(shown, HEX.formatHex(charter.toBytes()));
    assertEquals(charter, Charter.parse(HEX.parseHex(shown)));
    assertThrows(UsageException.class, () -> Charter.parse(HEX.parseHex("00000006")));
  }
}
