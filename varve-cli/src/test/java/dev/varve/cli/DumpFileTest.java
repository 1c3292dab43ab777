package dev.varve.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.command.ExitCode;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Loads scripts in the form that `pg_dump` writes with `varve sql`.
final class DumpFileTest {
  private static final String DUMP =
      """
      -- a comment; with a semicolon
      \\restrict k3y
      SET client_encoding = 'UTF8';
      SELECT pg_catalog.set_config('search_path', '', false);
      \\unrestrict k3y
      \\connect -reuse-previous=on "dbname='postgres'"
      CREATE TABLE t (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, s text, b bytea, a int[]);
      COPY public.t (id, s, b, a) FROM stdin;
      1\tit's; a\\tb\\\\n\\303\\251\t\\\\x00ff\t{1,2}
      2\t\t\\N\t\\N
      3\t\\\\.\t\\N\t\\N\r
      \\.
      COPY t FROM stdin WITH (FORMAT csv, HEADER); /* the data follows */
      id,s,b,a
      4,"x,""y
      z",,
      \\.
      """;

  @TempDir Path directory;

  private static Ran run(List<String> target, byte[] script, String... options) {
    return Ran.with(
        script,
        Map.of(),
        false,
        Stream.of(target, List.of("sql", "--json"), List.of(options))
            .flatMap(List::stream)
            .toArray(String[]::new));
  }

  private Ran run(String script, String... options) {
    return run(List.of("-d", directory.toString()), script.getBytes(UTF_8), options);
  }

  @Test
  @Tag("slow")
  void a_directory_and_a_server_load_the_same_rows() {
    try (Store store = Varve.inMemory();
        VarveServer server =
            VarveServer.start(
                store, ServerConfig.defaults().with("port", "0").with("http-port", "off"))) {
      byte[] script =
          (DUMP
                  + "SELECT s || length(b) || a::text AS v FROM t WHERE id = 1; SELECT s AS v FROM"
                  + " t WHERE id > 1 ORDER BY id")
              .getBytes(UTF_8);
      for (List<String> target :
          List.of(
              List.of("-d", directory.toString()),
              List.of("--server", "127.0.0.1:" + server.port()))) {
        Ran ran = run(target, script);
        assertEquals(
            List.of(
                "{\"set_config\":\"\"}",
                "{\"v\":\"it's; a\\tb\\\\né2{1,2}\"}",
                "{\"v\":\"\"}",
                "{\"v\":\"\\\\.\"}",
                "{\"v\":\"x,\\\"y\\nz\"}"),
            ran.lines(),
            ran.toString());
      }
    }
  }

  @Test
  void bad_data_loads_no_row_and_names_its_line() {
    run("CREATE TABLE t (n int PRIMARY KEY, parent int REFERENCES t)");
    Map.of(
            "1\t\\N\nx\t\\N\n\\.\n", "(COPY line 2)",
            "1\t\\N\n2\n\\.\n", "found 1 (COPY line 2)",
            "1\t\\N\n1\t\\N\n\\.\n", "23505",
            "1\t7\n\\.\n", "23503",
            "1\t\\N\n", "the script ends before")
        .forEach((data, message) -> {
          Ran ran = run("COPY t FROM stdin;\n" + data);
          assertTrue(ran.code() == ExitCode.USAGE && ran.err().contains(message), ran.toString());
        });
    assertEquals(List.of("{\"count\":0}"), run("SELECT count(*) FROM t").lines());
  }

  @Test
  void a_script_can_go_on_after_errors() {
    String script = "COPY missing FROM stdin;\nSELECT 1 AS a;\n\\.\nSELECT 1 / 0; SELECT 2 AS b;\n";
    assertEquals(List.of(), run(script).lines());
    for (Ran ran : List.of(run(script, "--continue"), run("\\set ON_ERROR_STOP off\n" + script))) {
      assertEquals(List.of("{\"b\":2}"), ran.lines());
      assertEquals(ExitCode.USAGE, ran.code());
    }
    assertEquals(List.of(), run("\\set ON_ERROR_STOP\n" + script, "--continue").lines());
  }

  @Test
  void commands_are_rejected_while_restricted() {
    for (String command : List.of("\\echo hello", "\\unrestrict other")) {
      Ran ran = run("\\restrict key\n" + command + "\n");
      assertTrue(ran.lines().isEmpty() && ran.err().contains("42501"), ran.toString());
    }
  }

  @Test
  void an_old_dump_chooses_its_encoding_and_escapes() {
    String script =
        """
        SET client_encoding = 'LATIN1';
        SET standard_conforming_strings = off;
        SELECT 'é\\\\ \\';
        ' || $$\\n$$ AS v;
        """;
    assertEquals(
        List.of("{\"v\":\"é\\\\ ';\\n\\\\n\"}"),
        run(List.of("-d", directory.toString()), script.getBytes(ISO_8859_1)).lines());
  }

  @Test
  void random_data_gives_rows_or_an_error() {
    Random random = new Random(1);
    String alphabet = "\\\\\t\",'xN.37\r\né";
    StringBuilder script = new StringBuilder("CREATE TEMP TABLE t (a text, b text);\n");
    for (int i = 0; i < 100; i++) {
      script.append(i % 2 == 0 ? "COPY t FROM stdin;\n" : "COPY t FROM stdin CSV;\n");
      random.ints(6, 0, alphabet.length()).forEach(at -> script.append(alphabet.charAt(at)));
      script.append("\n\\.\n");
    }
    Ran ran = run(script.toString(), "--continue");
    assertEquals(ExitCode.USAGE, ran.code(), ran.toString());
    assertTrue(!ran.err().contains("XX000") && !ran.err().contains("Exception"), ran.err());
  }
}
