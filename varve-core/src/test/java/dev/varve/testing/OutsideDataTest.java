package dev.varve.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;

final class OutsideDataTest {
  @Test
  void missing_data_skips_a_test_unless_it_is_mandatory(@TempDir Path directory) {
    Path missing = directory.resolve("missing");
    assertEquals(directory, OutsideData.require(directory, true));
    String reason =
        assertThrows(TestAbortedException.class, () -> OutsideData.require(missing, false))
            .getMessage();
    assertTrue(reason.contains(missing.toString()), reason);
    assertThrows(AssertionFailedError.class, () -> OutsideData.require(missing, true));
  }
}
