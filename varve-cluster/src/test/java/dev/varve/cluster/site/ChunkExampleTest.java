package dev.varve.cluster.site;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.cluster.FormatPage;
import dev.varve.cluster.storage.EntryCodec;
import dev.varve.kv.Change;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ChunkExampleTest {
  /// The compressed part is only read, since zlib's output differs between its versions.
  @Test
  void the_chunk_on_the_page_is_written_and_read() throws IOException {
    String shown = FormatPage.example("sites.md", "A chunk");
    Source.Chunk read = Source.Chunk.decode(HexFormat.of().parseHex(shown));
    assertEquals(
        EntryCodec.encode(List.of(new Change.Put("a", new byte[] {'k'}, new byte[] {'v'}))),
        EntryCodec.encode(Wire.expand(read.changes())));
    Source.Chunk written = new Source.Chunk(Marker.Position.of(7, 42), false, read.changes());
    assertEquals(shown, HexFormat.of().formatHex(written.encode()));
  }
}
