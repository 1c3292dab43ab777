package dev.varve.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the manual's links resolve and that its Java snippets are tested.
final class ManualTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern SNIPPET = Pattern.compile("```java\\R(.*?)```", Pattern.DOTALL);
  private static final Pattern LINK = Pattern.compile("]\\(([\\w./-]+)(#[\\w-]+)?\\)");

  @Test
  void every_java_snippet_appears_in_a_test() throws IOException {
    StringBuilder tests = new StringBuilder();
    for (Path source : files("glob:**/src/test/**.java")) {
      tests.append(withoutSpace(Files.readString(source)));
    }
    List<String> untested = new ArrayList<>();
    int count = 0;
    for (Path page : files("glob:**.md")) {
      for (Matcher snippet = SNIPPET.matcher(Files.readString(page)); snippet.find(); count++) {
        if (tests.indexOf(withoutSpace(snippet.group(1))) < 0) {
          untested.add(page + ": " + snippet.group(1).lines().findFirst().orElse(""));
        }
      }
    }
    assertEquals(List.of(), untested);
    assertTrue(count >= 10, count + " snippets");
  }

  @Test
  void every_relative_link_resolves() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : files("glob:**.md")) {
      for (Matcher link = LINK.matcher(Files.readString(page)); link.find(); ) {
        if (!Files.exists(page.resolveSibling(link.group(1)))) {
          broken.add(page + ": " + link.group(1));
        }
      }
    }
    assertEquals(List.of(), broken);
  }

  @Test
  void every_store_option_is_documented() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/embedding/options.md"));
    for (String name : StoreOptions.names()) {
      assertTrue(page.contains("`" + name + "`"), name);
    }
  }

  private static List<Path> files(String pattern) throws IOException {
    try (Stream<Path> all = Files.walk(ROOT)) {
      return all.filter(ROOT.getFileSystem().getPathMatcher(pattern)::matches)
          .filter(file -> !file.toString().matches(".*[/\\\\](target|node_modules)[/\\\\].*"))
          .toList();
    }
  }

  private static String withoutSpace(String code) {
    return code.replaceAll("\\s+", "");
  }
}
