package dev.varve.format;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// A page of `docs/format`: its tables and its worked examples.
///
/// A line of an example is an offset, at most 16 bytes in hex, and what they are.
public final class FormatPage {
  /// Tests run in their module's directory, which is one or two levels below the root.
  static final Path DIRECTORY =
      Path.of(Files.isDirectory(Path.of("..", "docs")) ? ".." : "../..", "docs", "format");

  /** Where the bytes begin and end in a line of an example. */
  static final int HEX_BEGIN = 6;

  static final int LINE_BYTES = 16;
  static final int HEX_END = HEX_BEGIN + 3 * LINE_BYTES - 1;

  private static final Pattern BLOCK = Pattern.compile("```hex (\\w+)\n(.*?)```", Pattern.DOTALL);

  private final Path file;
  private final String text;

  private FormatPage(Path file, String text) {
    this.file = file;
    this.text = text;
  }

  /// Reads the page of this name.
  public static FormatPage read(String name) {
    Path file = DIRECTORY.resolve(name + ".md");
    try {
      return new FormatPage(file, Files.readString(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The names of its examples.
  List<String> examples() {
    List<String> names = new ArrayList<>();
    for (Matcher block = BLOCK.matcher(text); block.find(); ) {
      names.add(block.group(1));
    }
    return names;
  }

  /// The text of an example.
  String example(String name) {
    for (Matcher block = BLOCK.matcher(text); block.find(); ) {
      if (block.group(1).equals(name)) {
        return block.group(2);
      }
    }
    throw new AssertionError(file + " has no example '" + name + "'");
  }

  /// The bytes of an example.
  byte[] bytes(String name) {
    List<String> parts = parts(name);
    assertEquals(1, parts.size(), file + ": byte strings in the example '" + name + "'");
    return HexFormat.of().parseHex(parts.getFirst());
  }

  /// Requires an example to show exactly these byte strings, in this order.
  public void require(String name, byte[]... written) {
    assertEquals(
        Stream.of(written).map(HexFormat.of()::formatHex).toList(),
        parts(name),
        file + ": " + name);
  }

  /// Requires an example to show every key of a keyspace, each followed by its value unless that is
  /// empty.
  public void requireEntries(String name, KeyspaceView keyspace) {
    require(
        name,
        keyspace.entries(KeyRange.all(), Integer.MAX_VALUE).stream()
            .flatMap(entry -> Stream.of(entry.key(), entry.value()))
            .filter(bytes -> bytes.length > 0)
            .toArray(byte[][]::new));
  }

  /// Returns the byte strings of an example in hex. Each starts at offset 0.
  private List<String> parts(String name) {
    List<StringBuilder> parts = new ArrayList<>();
    for (String line : example(name).lines().toList()) {
      int offset = Integer.parseInt(line.substring(0, HEX_BEGIN).strip());
      if (offset == 0 || parts.isEmpty()) {
        parts.add(new StringBuilder());
      }
      StringBuilder hex = parts.getLast();
      if (offset != hex.length() / 2) {
        throw new AssertionError(file + ": the line of offset " + offset + " is misplaced");
      }
      hex.append(line.substring(HEX_BEGIN, Math.min(HEX_END, line.length())).replace(" ", ""));
    }
    return parts.stream().map(StringBuilder::toString).toList();
  }

  /// Puts another text in the place of an example.
  void rewrite(String name, String example) {
    try {
      Files.writeString(
          file,
          text.replace(
              "```hex " + name + "\n" + example(name) + "```",
              "```hex " + name + "\n" + example + "```"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The sizes in the page's `index`-th table of offsets and sizes, from 0, whose rows must lie one
  /// behind the other. A row without a size ends it.
  List<Integer> sizes(int index) {
    List<String> lines = text.lines().toList();
    int seen = -1;
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).startsWith("| offset | size |") && ++seen == index) {
        return sizesFrom(lines, i + 2);
      }
    }
    throw new AssertionError(file + " has no table " + index);
  }

  private List<Integer> sizesFrom(List<String> lines, int first) {
    List<Integer> sizes = new ArrayList<>();
    int at = 0;
    for (int i = first; i < lines.size() && lines.get(i).startsWith("|"); i++) {
      String[] cells = lines.get(i).split("\\|", 4);
      if (Integer.parseInt(cells[1].strip()) != at) {
        throw new AssertionError(file + ": a row should begin at " + at + ": " + lines.get(i));
      }
      if (cells[2].isBlank()) {
        break;
      }
      int size = Integer.parseInt(cells[2].strip());
      sizes.add(size);
      at += size;
    }
    return sizes;
  }
}
