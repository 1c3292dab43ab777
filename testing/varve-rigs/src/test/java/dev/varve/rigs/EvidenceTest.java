package dev.varve.rigs;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// `docs/internals/evidence.md` says of each promise what the rigs know.
final class EvidenceTest {
  @Test
  void the_page_has_every_promise_as_the_rigs_have_it() throws Exception {
    String page = Files.readString(Path.of("../../docs/internals/evidence.md"));
    String text = Evidence.text(Map.of());
    assertTrue(
        page.endsWith(text.substring(text.indexOf("## Guarantees of the core"))),
        "copy the guarantees from the output of: varve-rigs all --write FILE");
  }
}
