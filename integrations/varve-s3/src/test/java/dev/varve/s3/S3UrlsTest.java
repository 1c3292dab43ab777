package dev.varve.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.varve.Locations;
import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/// URLs, paths and settings, without a service.
final class S3UrlsTest {
  @Test
  void paths_behave_like_local_ones() {
    assumeTrue(File.separatorChar == '/');
    Random random = new Random(1);
    List<String> pieces = List.of("/", "/", "a", ".", "..", " ", "%20", "?", "#", ":", "+", "\n");
    for (int i = 0; i < 5000; i++) {
      String key =
          "/"
              + random
                  .ints(random.nextInt(9), 0, pieces.size())
                  .mapToObj(pieces::get)
                  .collect(Collectors.joining());
      Path path = Locations.parse("s3://b" + key);
      assertEquals("s3://b" + Path.of(key).normalize(), path.normalize().toString());
      assertEquals(String.valueOf(Path.of(key).getFileName()), String.valueOf(path.getFileName()));
      assertEquals(path, path.resolve("x").getParent());
      assertEquals(Path.of(key).startsWith("/a"), path.startsWith("/a"));
    }
  }

  @Test
  void other_urls_are_rejected_without_quoting_a_password() {
    for (String url :
        List.of(
            "gs://b/x",
            "https://u:hidden@h/x",
            "s3://",
            "s3:///x",
            "s3://id:hidden@b/x",
            "s3://host:9000/b")) {
      assertFalse(
          assertThrows(UsageException.class, () -> Locations.parse(url))
              .getMessage()
              .contains("hidden"));
      assertThrows(UsageException.class, () -> Locations.local(url));
    }
    for (String setting :
        List.of("s3-endpoint", "s3-access-key-id", "s3-instance-metadata", "endpoint")) {
      assertThrows(UsageException.class, () -> Locations.parse("s3://b", Map.of(setting, "x")));
    }
  }

  @Test
  void a_url_never_becomes_a_local_directory(@TempDir Path directory) {
    assumeTrue(File.separatorChar == '/');
    Path url = Path.of("s3://b/x");
    try (Store store = Varve.open(directory)) {
      for (Executable use :
          List.<Executable>of(
              () -> store.backup(url), () -> store.checkpoint(url), () -> Varve.open(url))) {
        assertTrue(
            assertThrows(VarveException.class, use).getMessage().contains("looks like a URL"));
      }
    }
    assertFalse(Files.exists(url.getName(0)));
  }

  @Test
  void settings_override_variables_and_metadata_is_off() {
    Map<String, String> variables =
        Map.of(
            "AWS_ACCESS_KEY_ID",
            "a",
            "AWS_SECRET_ACCESS_KEY",
            "b",
            "AWS_SESSION_TOKEN",
            "t",
            "AWS_REGION",
            "one",
            "VARVE_S3_REGION",
            "two");
    assertEquals(
        new Settings("", "two", "a", "b", "t", "", false), Settings.of(Map.of(), variables));
    assertEquals(
        new Settings("", "three", "", "", "", "f", false),
        Settings.of(Map.of("s3-region", "three", "s3-credentials-file", "f"), variables));
  }
}
