package dev.varve.manual;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.StoreOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// Checks that the manual's index is complete, its links resolve and its Java snippets are tested.
final class ManualTest {
  private static final Path ROOT = Path.of("..");
  private static final Pattern SNIPPET = Pattern.compile("```java\\R(.*?)```", Pattern.DOTALL);
  private static final Pattern LINK = Pattern.compile("]\\(([\\w./-]*)(#[\\w-]+)?\\)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)");

  /// `ManualOutputTest` compiles and runs the programs of this page.
  private static final Path JAVA_TUTORIAL = ROOT.resolve("docs/tutorials/java.md");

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
        if (!page.equals(JAVA_TUTORIAL) && tests.indexOf(withoutSpace(snippet.group(1))) < 0) {
          untested.add(page + ": " + snippet.group(1).lines().findFirst().orElse(""));
        }
      }
    }
    assertEquals(List.of(), untested);
    assertTrue(count >= 10, count + " snippets");
  }

  @Test
  void every_relative_link_and_its_anchor_resolve() throws IOException {
    List<String> broken = new ArrayList<>();
    for (Path page : files("glob:**.md")) {
      for (Matcher link = LINK.matcher(Files.readString(page)); link.find(); ) {
        Path target = link.group(1).isEmpty() ? page : page.resolveSibling(link.group(1));
        if (!Files.exists(target)
            || (link.group(2) != null && !anchors(target).contains(link.group(2)))) {
          broken.add(page + ": " + link.group());
        }
      }
    }
    assertEquals(List.of(), broken);
  }

  @Test
  void the_index_lists_every_page() throws IOException {
    Path index = ROOT.resolve("docs/README.md");
    List<Path> missing = new ArrayList<>(files("glob:../docs/**.md"));
    assertTrue(missing.remove(index));
    for (Path listed : links(index)) {
      missing.remove(listed);
      if (listed.endsWith("README.md")) {
        List<Path> pages = links(listed);
        missing.removeIf(
            page -> page.getParent().equals(listed.getParent()) && pages.contains(page));
      }
    }
    assertEquals(List.of(), missing, "list these in docs/README.md, or in their directory's");
  }

  @Test
  void pages_in_the_archive_link_only_to_files_in_the_archive() throws IOException {
    // The descriptor's last list of includes is relative to the repository's root.
    String descriptor = Files.readString(ROOT.resolve("varve-cli/src/dist/contents.xml"));
    List<Path> included =
        Pattern.compile("<include>(.*?)(/\\*\\*)?</include>")
            .matcher(descriptor.substring(descriptor.lastIndexOf("<includes>")))
            .results()
            .map(include -> ROOT.resolve(include.group(1)))
            .toList();
    assertTrue(included.contains(ROOT.resolve("docs")), included.toString());
    Predicate<Path> archived = file -> included.stream().anyMatch(file::startsWith);
    for (Path page : files("glob:**.md").stream().filter(archived).toList()) {
      assertEquals(List.of(), links(page).stream().filter(archived.negate()).toList(), "" + page);
    }
  }

  @Test
  void every_store_option_is_documented() throws IOException {
    String page = Files.readString(ROOT.resolve("docs/reference/options.md"));
    for (String name : StoreOptions.names()) {
      assertTrue(page.contains("`" + name + "`"), name);
    }
  }

  /// Returns the anchors that GitHub gives to a page's headings.
  private static List<String> anchors(Path page) throws IOException {
    return HEADING
        .matcher(Files.readString(page).replaceAll("(?ms)^```.*?^```", ""))
        .results()
        .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
        .map(title -> "#" + title.replaceAll("[^\\w -]", "").replace(' ', '-'))
        .toList();
  }

  private static List<Path> links(Path page) throws IOException {
    return LINK.matcher(Files.readString(page))
        .results()
        .filter(link -> !link.group(1).isEmpty())
        .map(link -> page.resolveSibling(link.group(1)).normalize())
        .toList();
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
