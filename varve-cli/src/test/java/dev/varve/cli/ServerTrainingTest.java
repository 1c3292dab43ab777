package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class ServerTrainingTest {
  @Test
  @Tag("slow")
  void every_request_of_the_training_succeeds() {
    assertDoesNotThrow(() -> ServerTraining.train(1, 1));
  }

  @Test
  @Tag("slow")
  void every_statement_of_a_device_succeeds() {
    assertDoesNotThrow(DeviceTraining::train);
  }

  @Test
  @Tag("slow")
  void every_command_on_tables_succeeds() {
    assertDoesNotThrow(AnalyticsTraining::train);
  }
}
