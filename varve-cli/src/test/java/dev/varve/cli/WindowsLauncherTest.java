package dev.varve.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Keeps `varve.cmd` in step with the launcher for Unix.
final class WindowsLauncherTest {
  private static Set<String> find(String pattern, String text) {
    return new TreeSet<>(
        Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList());
  }

  private static String between(String text, String start, String end) {
    return text.substring(text.indexOf(start), text.indexOf(end, text.indexOf(start)));
  }

  @Test
  void a_server_gets_the_same_options_after_the_same_global_ones() throws IOException {
    String unix = Files.readString(Path.of("src/dist/lib/launcher.sh"));
    String windows = Files.readString(Path.of("src/dist/bin/varve.cmd"));
    String option = "(?<=[ \"'=])-(XX:|Xms|Dio)[\\w.=+-]+";
    Set<String> expected =
        find(
            option,
            between(unix, "tune_server() {", "\n}")
                + between(unix, "short_inlining='", "\n")
                + between(unix, "# The Raft library", "# These end").replace("gc=", " "));
    expected.removeIf(each -> each.matches(".*(TrimNativeHeap|TransparentHugePages).*"));
    assertEquals(expected, find(option, between(windows, "goto small", "\n:small")));
    assertEquals(
        find("-[\\w-]+", between(unix, "-d | --dir", ")")),
        find("-[\\w-]+", between(windows, "(-d --dir", ")")));
  }
}
