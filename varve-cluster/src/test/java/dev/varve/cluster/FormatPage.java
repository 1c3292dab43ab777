package dev.varve.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Reads the worked examples of the format pages.
public final class FormatPage {
  private FormatPage() {}

  /// Returns the bytes of the table under a heading as hex digits, and checks its offsets.
  public static String example(String page, String heading) throws IOException {
    List<String> rows =
        Files.readAllLines(Path.of("../docs/format", page)).stream()
            .dropWhile(line -> !line.equals("### " + heading))
            .skip(1)
            .takeWhile(line -> !line.startsWith("#"))
            .filter(line -> line.matches("\\| \\d+ \\|.*"))
            .toList();
    StringBuilder hex = new StringBuilder();
    for (String row : rows) {
      String[] cells = row.split("\\|", -1);
      assertEquals(hex.length() / 2, Integer.parseInt(cells[1].strip()), row);
      hex.append(cells[2].replaceAll("[` ]", ""));
    }
    return hex.toString();
  }
}
