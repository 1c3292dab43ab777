package dev.varve.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.kv.Codecs;
import dev.varve.kv.Store;
import dev.varve.kv.TypedMap;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs the README's example and checks the documented commands. CI also runs the README's commands
/// from the unpacked archive.
final class ReadmeTest {
  private static final Pattern COMMAND =
      Pattern.compile(
          "^(?:\\./)?varve (?:(?:-d|--server) \\S+ )?((?:cluster |site )?\\w[\\w-]*)(.*)$",
          Pattern.MULTILINE);

  @Test
  void the_java_example_prints_what_readme_says(@TempDir Path directory) {
    PrintStream before = System.out;
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, UTF_8));
    try (Store store = Varve.open(directory)) {
      TypedMap<String, Long> visits = store.map("visits", Codecs.STRING, Codecs.LONG);
      visits.put("ada", 1L); // durable on return
      visits.merge("ada", 1L, Long::sum); // atomic
      visits.put("grace", 5L);
      System.out.println(visits.headMap("b")); // {ada=2}
    } finally {
      System.setOut(before);
    }
    assertEquals("{ada=2}", printed.toString(UTF_8).strip());
  }

  @Test
  @Tag("slow")
  void every_documented_command_and_option_exists() throws IOException {
    StringBuilder manual = new StringBuilder(Files.readString(Path.of("../README.md")));
    try (Stream<Path> files = Files.walk(Path.of("../docs"))) {
      for (Path page : files.filter(file -> file.toString().endsWith(".md")).toList()) {
        manual.append(Files.readString(page));
      }
    }
    Map<String, Ran> helps = new HashMap<>();
    int seen = 0;
    for (Matcher line = COMMAND.matcher(manual); line.find(); seen++) {
      Ran help =
          helps.computeIfAbsent(
              line.group(1), name -> Ran.varve((name + " --help").split(" ", -1)));
      assertEquals(0, help.code(), line.group());
      Matcher options = Pattern.compile("--[a-z0-9-]+").matcher(line.group(2));
      while (options.find()) {
        assertTrue(
            help.text().replaceAll("--\\[no-]([a-z-]+)", "--$1 --no-$1").contains(options.group()),
            line.group());
      }
    }
    assertTrue(seen > 50, seen + " commands");
  }
}
