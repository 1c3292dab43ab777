package dev.varve.rigs;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Every rig at length: `mvn -Psoak verify`.
@Tag("soak")
final class LongRunTest {
  @Test
  void every_rig_finds_nothing_for_as_long_as_it_is_told() {
    String minutes = System.getProperty("varve.soak.minutes", "1");
    assertEquals(0, new CommandLine(new AllCommand()).execute("--minutes", minutes));
  }
}
