package dev.varve.compatibility;

import static dev.varve.compatibility.SqlClient.run;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.sql.session.Database;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/// Continues each release's subscription, and its sync from a base to a device.
@ParameterizedClass
@MethodSource("releases")
final class FollowersTest {
  @TempDir Path directory;
  @Parameter Release release;

  static List<Release> releases() throws IOException {
    return Release.with(Followers.FILE);
  }

  @BeforeEach
  void unpack() throws IOException {
    release.unpack(Followers.FILE, directory);
  }

  @Test
  void subscription_resumes_without_a_command() throws Exception {
    Path path = directory.resolve(Followers.SUBSCRIBER);
    try (Database behind = Database.owning(Varve.builder(path).readOnly().open())) {
      assertEquals(List.of("1", "2"), run(behind, "TABLE visits ORDER BY round"));
    }

    try (Standalone base = Followers.serve(directory);
        Database subscriber = Fleet.open(path)) {
      Followers.change(base, 4);
      Followers.awaitEqual(base, subscriber);
      assertEquals(List.of("1", "2", "3", "4"), run(subscriber, "TABLE visits ORDER BY round"));
    }
  }

  @Test
  void device_receives_the_changes_of_its_rows() throws Exception {
    try (Standalone base = Followers.serve(directory);
        Database device = Fleet.open(directory.resolve(Followers.DEVICE))) {
      assertEquals(List.of("10|28"), run(device, "SELECT count(*), max(id) FROM zones"));

      Followers.receive(device);
      assertEquals(
          run(base.database(), "SELECT * FROM zones WHERE site = 'north' ORDER BY id"),
          run(device, "TABLE zones ORDER BY id"));
    }
  }
}
