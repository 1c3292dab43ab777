package dev.varve.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Json;
import dev.varve.cli.Ran;
import dev.varve.cli.command.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `import` of other products' stores, with a product that is planted; the real ones are tested in
/// `varve-import`.
final class ForeignImportTest {
  @TempDir private Path temporary;

  private String text(String name) {
    return temporary.resolve(name).toString();
  }

  private String file(String name, String content) throws IOException {
    return Files.writeString(temporary.resolve(name), content).toString();
  }

  private static Ran ok(String... arguments) {
    Ran ran = Ran.varve(arguments);
    assertEquals(0, ran.code(), ran.toString());
    return ran;
  }

  private static void says(int code, String what, Ran ran) {
    assertEquals(code, ran.code(), ran.toString());
    assertTrue(ran.err().contains(what), ran.toString());
    assertFalse(ran.err().contains("\tat "), ran.toString());
  }

  @Test
  void its_keyspaces_come_in() throws IOException {
    String from = file("from", "users ada alan\nvisits ada\n");
    Ran ran = ok("import", "--from", "planted", from, text("to"));
    assertTrue(ran.text().startsWith("imported 3 entries of 2 keyspaces, "), ran.text());
    assertTrue(ran.text().contains("the count and the checksum"), ran.text());

    assertEquals("null\n", ok("-d", text("to"), "get", "-k", "users", "alan").text());
    assertTrue(ok("-d", text("to"), "keyspaces").text().contains("btree"));
    Json.check(ok("--json", "import", "--from", "planted", from, text("json")).text());
    says(2, "has entries already", Ran.varve("import", "--from", "planted", from, text("to")));
  }

  @Test
  void one_of_them_comes_in_under_another_name_with_another_engine() throws IOException {
    String from = file("from", "users ada alan\na=b c\n");
    ok(
        "import",
        "--from=planted",
        "--only=users=people",
        "--only=a=b",
        "--engine=hash",
        "--types=bytes",
        from,
        text("to"));
    assertEquals("2\n", ok("-d", text("to"), "count", "-k", "people").text());
    assertEquals("bytes\n", ok("-d", text("to"), "get", "-k", "a=b", "c").text());
    assertFalse(ok("-d", text("to"), "keyspaces").text().contains("btree"));
    says(
        2,
        "the source has no 'user'; did you mean 'users'?",
        Ran.varve("import", "--from", "planted", "--only", "user=x", from, text("new")));
    assertFalse(Files.exists(temporary.resolve("new")));
  }

  @Test
  void what_cannot_be_read_makes_no_store_and_clears_none() throws IOException {
    String good = file("good", "users ada\n");
    String bad = file("bad", "users ada !\n");
    ok("import", "--from", "planted", good, text("to"));
    says(
        3,
        "cannot be read as planted: planted",
        Ran.varve("import", "--overwrite", "--from", "planted", bad, text("to")));
    assertEquals("1\n", ok("-d", text("to"), "count", "-k", "users").text());
    ok("import", "--overwrite", "--from", "planted", good, text("to"));
    says(3, "it is empty", Ran.varve("import", "--from", "planted", file("e", ""), text("new")));
    says(2, "unknown product 'rocks'", Ran.varve("import", "--from", "rocks", good, "x"));
    says(2, "for stores of other products", Ran.varve("import", "--only", "a", good, text("new")));
    says(2, "there is no file", Ran.varve("import", "--from", "planted", text("none"), "x"));
    assertFalse(Files.exists(temporary.resolve("new")));
  }

  @Test
  void files_say_whose_store_it_is() throws IOException {
    assertEquals(null, ForeignKind.detect(temporary));
    Path rocks = Files.createDirectory(temporary.resolve("rocks"));
    Files.createFile(rocks.resolve("CURRENT"));
    Files.createFile(rocks.resolve("MANIFEST-000004"));
    assertEquals(ForeignKind.ROCKSDB, ForeignKind.detect(rocks));
    Path xodus = Files.createDirectory(temporary.resolve("xodus"));
    Files.createFile(xodus.resolve("00000000000.xd"));
    assertEquals(ForeignKind.XODUS, ForeignKind.detect(xodus));
    Path lmdb = Files.createDirectory(temporary.resolve("lmdb"));
    Files.createFile(lmdb.resolve("data.mdb"));
    assertEquals(ForeignKind.LMDB, ForeignKind.detect(lmdb));
    byte[] page = new byte[4096];
    page[16] = (byte) 0xDE;
    page[17] = (byte) 0xC0;
    page[18] = (byte) 0xEF;
    page[19] = (byte) 0xBE;
    assertEquals(ForeignKind.LMDB, ForeignKind.detect(Files.write(lmdb.resolve("one"), page)));
    page = Arrays.copyOf("H:2,block:2".getBytes(StandardCharsets.US_ASCII), 4096);
    assertEquals(ForeignKind.MVSTORE, ForeignKind.detect(Files.write(lmdb.resolve("mv"), page)));
    page = Arrays.copyOf(new byte[] {0x4A, 3}, 4096);
    assertEquals(ForeignKind.MAPDB, ForeignKind.detect(Files.write(lmdb.resolve("map"), page)));
  }

  /** Where the module is not on the class path, and where the launcher can bring it. */
  @Test
  void the_module_is_asked_for_when_it_is_missing() throws IOException {
    String from = file("mv", "H:2,block:2,blockSize:1000");
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(ClassLoader.getPlatformClassLoader());
    try {
      says(2, "needs the varve-import module", Ran.varve("import", from, "x"));
      System.setProperty("varve.brings", "true");
      Ran brought = Ran.varve("import", from, "x");
      assertEquals(ExitCode.BRING, brought.code());
      assertEquals("", brought.text() + brought.err());
    } finally {
      System.clearProperty("varve.brings");
      thread.setContextClassLoader(before);
    }
  }
}
