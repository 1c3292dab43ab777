package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import dev.varve.sync.Sync;
import dev.varve.sync.TableStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Continues the sync of each release's devices, and compares them with their base.
@NullMarked
@ParameterizedClass
@MethodSource("releases")
final class FleetTest {
  @TempDir Path directory;
  @Parameter Release release;

  static List<Release> releases() throws IOException {
    return Release.with(Fleet.FILE);
  }

  @BeforeEach
  void unpack() throws IOException {
    release.unpack(Fleet.FILE, directory);
  }

  @Test
  void released_devices_continue_with_their_released_base() throws Exception {
    try (Standalone base = new Standalone(Varve.open(directory.resolve(Fleet.BASE)))) {
      assertRowsArriveOnce(base);
    }
  }

  @Test
  void released_devices_fill_a_new_base() throws Exception {
    try (Standalone base = Fleet.newBase(directory.resolve("new"))) {
      assertRowsArriveOnce(base);
    }
  }

  private void assertRowsArriveOnce(Standalone base) throws Exception {
    for (String name : List.of(Fleet.PAIRED, Fleet.OFFLINE)) {
      List<String> released = Files.readAllLines(directory.resolve(name + ".txt"));
      try (Database device = Fleet.open(directory.resolve(name))) {
        assertEquals(released, Fleet.rowsOnDevice(device));
        send(device, name, base);
        assertEquals(released, Fleet.rowsOnBase(base, name));
        Fleet.change(device, 5);
      }
      try (Database device = Fleet.open(directory.resolve(name))) {
        send(device, name, base);
        assertEquals(Fleet.rowsOnDevice(device), Fleet.rowsOnBase(base, name));
        assertEquals(List.of(), device.verify().problems());
      }
    }
    assertEquals(List.of(), base.database().verify().problems());
  }

  private static void send(Database device, String name, Standalone base) {
    try (Sync sync = Fleet.sync(device, name, base)) {
      assertEquals(0, sync.once().stream().mapToLong(TableStatus::lost).sum());
    }
  }
}
