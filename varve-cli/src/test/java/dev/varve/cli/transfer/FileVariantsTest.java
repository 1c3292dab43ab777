package dev.varve.cli.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Ran;
import dev.varve.testing.OutsideData;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Tests `load` on files as spreadsheets, editors and other programs save them.
final class FileVariantsTest {
  private static final String CLEAN = "id,name,sum\n1,José,2.5\n2,Ada L,3\n";
  private static final List<String> ROWS =
      List.of(
          "1\t{\"id\":\"1\",\"name\":\"José\",\"sum\":\"2.5\"}",
          "2\t{\"id\":\"2\",\"name\":\"Ada L\",\"sum\":\"3\"}");

  @TempDir Path temporary;
  private int stores;

  private String store() {
    return temporary.resolve("store" + stores).toString();
  }

  private Ran load(Path file, String... options) {
    stores++;
    return Ran.varve(
        Stream.concat(
                Stream.of("-d", store(), "load", file.toString(), "-k", "t"), Stream.of(options))
            .toArray(String[]::new));
  }

  private Ran load(String extension, String text, String... options) throws IOException {
    return load(Files.writeString(temporary.resolve("rows." + extension), text), options);
  }

  private List<String> rows(Ran ran) {
    assertEquals(0, ran.code(), ran.toString());
    return stored();
  }

  private List<String> stored() {
    return Ran.varve("-d", store(), "scan", "-k", "t").lines();
  }

  private static void says(int code, String message, Ran ran) {
    assertEquals(code, ran.code(), ran.toString());
    assertTrue(ran.err().contains(message), ran.toString());
  }

  @Test
  void ordinary_variants_give_the_clean_rows() throws IOException {
    for (String text :
        List.of(
            CLEAN.replace('\n', '\r'),
            CLEAN.replace(',', ';'),
            CLEAN.replace(',', '|'),
            CLEAN.replace(',', '\t'),
            CLEAN.replace(",", ", "),
            "sep=:\n" + CLEAN.replace(',', ':'),
            "Report,,\n,,\n" + CLEAN,
            "# by \"me\"\n" + CLEAN,
            CLEAN + ",,\n  \n",
            CLEAN + "Total,,5.5\n",
            CLEAN.replaceAll("(.+)", ",$1,,"),
            CLEAN.replaceAll("(\\d)\n", "$1,\n"),
            CLEAN.replace("\n2", "\n\uFEFFid,name,sum\n2"))) {
      assertEquals(ROWS, rows(load("csv", text, "--strict")), text);
    }
  }

  @Test
  void ambiguous_files_name_the_option_that_resolves_them() throws IOException {
    resolves(2, "csv", "Report\n" + CLEAN, "--skip", "1");
    resolves(2, "csv", CLEAN + ",,5.5\n", "--totals", "skip");
    assertEquals(ROWS, rows(load("csv", CLEAN + ",,5.5\n", "--skip-footer", "1")));
    resolves(0, "csv", CLEAN.replace("José", " José "), "--trim");
    resolves(0, "tsv", CLEAN.replace(',', '\t').replace("José", "\"José\""), "--quotes");
    says(0, "--delimiter", load("csv", "a;b,c\n1;2,5\n"));
    says(0, "--no-header", load("csv", "1,a\n2,b\n"));
  }

  private void resolves(int code, String extension, String text, String... option)
      throws IOException {
    says(code, String.join(" ", option), load(extension, text));
    assertEquals(ROWS, rows(load(extension, text, option)));
  }

  @Test
  void irregular_rows_never_displace_the_header() throws IOException {
    assertEquals(2, rows(load("csv", "word\nx\ny;z\n")).size());
    says(1, "line 2", load("csv", "a,b\n1,2,3\n4,5\n\n6,7,8,9\n7,8,9,0\n"));
    says(2, "--skip", load("csv", "a,b\nc,d\ne,f\n\n" + "w,x,y\n".repeat(5)));
    says(2, "--skip 1", load("csv", "Extract of May\n" + CLEAN.replace(',', ';')));
    says(1, "line 3", load("csv", "a,b\n1,\"x,y\"\n2,\"x\n3,\"z\"\n"));
    assertEquals(2, stored().size());
  }

  @Test
  void options_override_detection() throws IOException {
    assertEquals(
        ROWS,
        rows(
            load("csv", "Report\n" + CLEAN.replace("id", "ID"), "--key=id", "--lowercase-header")));
    assertEquals(
        List.of("1\t{\"column1\":\"1\",\"column2\":\" \\\"a\"}"),
        rows(load("csv", "1: \"a", "--no-header", "--delimiter=:", "--no-trim", "--no-quotes")));
    assertEquals(
        List.of("a;b\t{\"tags\":\"a;b\"}"), rows(load("csv", "tags\na;b\na;b\n", "--key=tags")));
    for (String bad :
        List.of(
            "--delimiter=ab", "--encoding=x", "--skip=-1", "--skip=9", "--max-record-size=2GiB")) {
      assertEquals(2, load("csv", CLEAN, bad).code(), bad);
    }
    says(2, "only to csv", load("jsonl", "{}", "--no-header"));
  }

  @Test
  void encodings_are_detected_or_named() throws IOException {
    Path file = temporary.resolve("rows.csv");
    for (String name : List.of("UTF-16LE", "UTF-16BE", "UTF-32LE")) {
      assertEquals(
          ROWS, rows(load(Files.writeString(file, "\uFEFF" + CLEAN, Charset.forName(name)))));
    }
    for (String name : List.of("UTF-16LE", "windows-1252")) {
      Files.writeString(file, CLEAN, Charset.forName(name));
      assertTrue(load(file).err().contains("--encoding " + name));
      assertEquals(ROWS, rows(load(file, "--encoding", name)));
    }
  }

  @Test
  void json_documents_keep_every_digit() throws IOException {
    String object = "{\n \"id\": 1,\n \"n\": [0.10000000000000000001, 1e400]\n}";
    for (String text : List.of(object + object, "[" + object + "," + object + "]")) {
      assertEquals(
          List.of("1\t{\"id\":1,\"n\":[0.10000000000000000001,1e400]}"), rows(load("json", text)));
    }
    says(1, "line 4 rejected: invalid JSON", load("json", "[" + object));
  }

  @Test
  @Tag("slow")
  void strict_names_both_lines_of_a_duplicate_key() throws IOException {
    says(
        1,
        "line 4 rejected: duplicate key, first seen on line 2",
        load("csv", CLEAN + "1,b,c\n", "--strict", "-q"));
    assertEquals(ROWS, stored());
    String many =
        IntStream.range(2, 600)
            .mapToObj(i -> i + "x".repeat(8000) + "\n")
            .collect(Collectors.joining());
    for (int line : new int[] {2, 599}) {
      says(
          1,
          "line 600 rejected: duplicate key, first seen on line " + line,
          load("csv", "id\n" + many + line + "x".repeat(8000), "--strict"));
    }
  }

  @Test
  void an_oversized_field_never_becomes_rows() throws IOException {
    says(
        1,
        "line 4 rejected: the record exceeds",
        load("csv", CLEAN + "3,\"" + "9,a,b\n".repeat(500) + "\",1\n", "--max-record-size=1KiB"));
    assertEquals(ROWS, stored());
  }

  @Test
  @DisabledOnOs(OS.WINDOWS)
  void a_named_pipe_is_read_once() throws Exception {
    Path pipe = temporary.resolve("pipe.csv");
    Path file = Files.writeString(temporary.resolve("file"), CLEAN);
    assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
    Process writer = new ProcessBuilder("cp", file.toString(), pipe.toString()).start();
    try {
      assertEquals(ROWS, rows(load(pipe)));
    } finally {
      writer.destroy();
    }
  }

  private List<String> shared(String name, String... options) {
    return rows(
        load(
            OutsideData.path("inputs", name),
            Stream.concat(Stream.of("--key=id"), Stream.of(options)).toArray(String[]::new)));
  }

  @Test
  @Tag("acceptance")
  void the_sample_files_give_their_documented_results() {
    List<String> clean = shared("clean.csv");
    assertEquals(3, clean.size());
    for (String name :
        List.of("cr-line-ends", "space-after-comma", "semicolons", "utf-16", "empty-rows")) {
      assertEquals(clean, shared(name + ".csv"), name);
    }
    assertEquals(clean, shared("windows-1252.csv", "--encoding=windows-1252"));
    assertEquals(shared("clean.jsonl"), shared("json-array.jsonl"));
    String all = clean.toString();
    assertEquals(all.replace("Madrid, ", "Madrid,\\r\\n"), shared("crlf-in-field.csv").toString());
    assertEquals(all.replace("Grace", "Grace \\\"Amazing\\\""), shared("quoted.tsv").toString());
    assertEquals(
        all.replace("balance", "balance\\n(EUR)"), shared("two-line-header.csv").toString());
    assertEquals(all, shared("index-column.csv").toString().replaceAll("\"column1\":\"\\d\",", ""));
    List<String> longField = shared("long-field.csv");
    assertEquals(clean.subList(1, 3), longField.subList(1, longField.size()));
    assertEquals(1003, longField.getFirst().split("\\\\n", -1).length);
  }
}
