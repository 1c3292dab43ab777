package dev.varve.search.index;

import dev.varve.format.FormatPage;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Compares the example of `docs/format/search.md` with the manifest's encoder.
final class SearchPageTest {
  @Test
  void a_manifest_and_a_block_key_are_as_their_page_says() {
    Manifest manifest =
        new Manifest(Manifest.FORMAT, 2, 8, Map.of("segments_2", new Manifest.File(7, 20_000)));
    FormatPage page = FormatPage.read("search");
    page.require("manifest", Manifest.KEY, manifest.encode());
    page.require("block", Manifest.blockKey(7, manifest.files().get("segments_2").blocks() - 1));
  }
}
