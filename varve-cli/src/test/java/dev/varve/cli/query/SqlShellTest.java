package dev.varve.cli.query;

import static dev.varve.cli.Loads.expect;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Loads;
import dev.varve.cli.Ran;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Pager;
import dev.varve.cli.console.Streams;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// The backslash commands and the display of the SQL shell.
final class SqlShellTest {
  @AutoClose private final Loads loads = new Loads();
  @TempDir private Path directory;

  private Ran script(String text) {
    return loads.run(text.getBytes(UTF_8), "sql");
  }

  @Test
  void columns_align_by_display_width() {
    assertEquals(
        List.of("名前    n", "----    -", "東京都  1", "e\u0301       2"),
        script("SELECT * FROM (VALUES ('東京都', 1), ('e\u0301', 2)) v(名前, n)").lines());
  }

  @Test
  void expanded_display_gives_each_value_a_line() {
    String query = "SELECT 1 AS id, E'a\\nb' AS words;\n";
    assertEquals(
        List.of("-[ row 1 ]-", "id     1", "words  a", "       b", "id  words"),
        script("-- note\n\\x\n" + query + "\\x\n" + query).lines().subList(0, 5));
    assertFalse(script("\\x auto\n" + query).text().contains("row 1"));
    expect(0, "-[ row 1 ]-", script("\\x auto\nSELECT repeat('x', 81)"));
    expect(2, "give on or off", script("\\x sideways"));
  }

  @Test
  void timing_is_switched_on_and_off() {
    Ran ran = script("SELECT 1;\n\\timing\nSELECT 2;\n\\timing off\nSELECT 3;");
    assertEquals(1, ran.err().lines().filter(line -> line.startsWith("Time: ")).count());
  }

  @Test
  void a_backslash_in_a_string_or_comment_is_no_command() {
    assertEquals(
        List.of("{\"s\":\"a\\n\\\\q\\n\"}"),
        loads.run("sql", "--json", "/*\n\\q\n*/ SELECT 'a\n\\q\n' AS s").lines());
    expect(2, "\\nonsense: unknown command", script("SELECT 1;\n\\nonsense\n"));
    assertEquals("", script("\\q\nSELECT 1;").text());
  }

  @Test
  void scripts_include_scripts() throws IOException {
    Path outer = Files.writeString(directory.resolve("my outer.sql"), "\\ir inner.sql\n");
    Files.writeString(directory.resolve("inner.sql"), "CREATE TABLE t AS SELECT 7 AS n;");
    expect(0, "7", script("\\i '" + outer + "'\nSELECT * FROM t"));
    expect(2, "inner.sql", loads.run("sql", "-f", outer.toString()));
    expect(2, "there is no file", script("\\i " + directory.resolve("none.sql")));
    Path loop = Files.writeString(directory.resolve("loop.sql"), "\\ir loop.sql\n");
    expect(2, "nested more than 16 deep", script("\\i " + loop));
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void only_output_beyond_the_screen_is_paged() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Console console =
        new Console(
            new Streams(InputStream.nullInputStream(), out, out, true, true, true, 80, Map.of()),
            new Interruption());
    Path paged = directory.resolve("paged");
    for (int lines : new int[] {2, 1_000_000}) {
      try (Pager pager = new Pager(console, "head -n 1 > " + paged, new Pager.Screen(24, 80))) {
        Console inner = pager.console();
        for (int i = 0; i < lines && !inner.isOutputGone(); i++) {
          inner.line("line " + i);
        }
        inner.flush();
        assertEquals(lines > 2, inner.isOutputGone());
      }
    }
    console.flush();
    assertEquals("line 0\nline 1\n", out.toString(UTF_8));
    assertEquals("line 0\n", Files.readString(paged));
    assertTrue(Pager.command(Map.of("VARVE_PAGER", "", "PAGER", "less")).isEmpty());
  }
}
