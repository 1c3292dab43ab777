package dev.varve.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShareTest {
  @TempDir Path first;
  @TempDir Path second;

  @Test
  void only_the_content_of_sources_changes_the_number() throws IOException {
    write(first, "module/src/A.java", "a");
    write(first, "group/module/src/test/b.sql", "b");
    write(second, "group/module/src/test/b.sql", "b");
    write(second, "module/src/A.java", "a");
    write(second, "module/src/.A.java.swp", "editor");
    write(second, "module/target/src/C.java", "generated");
    write(second, "docs/page.md", "text");
    assertEquals(Share.checksum(first), Share.checksum(second));

    write(second, "group/module/src/test/b.sql", "c");
    assertNotEquals(Share.checksum(first), Share.checksum(second));
  }

  private static void write(Path checkout, String name, String content) throws IOException {
    Files.createDirectories(checkout.resolve(name).getParent());
    Files.writeString(checkout.resolve(name), content);
  }
}
