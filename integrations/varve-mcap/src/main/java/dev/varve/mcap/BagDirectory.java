package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.Locations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The recordings in a directory, such as the parts of a split ROS 2 bag.
///
/// @param files in order of their names, with numbers compared by value
/// @param problems a sentence for each file that `metadata.yaml` lists and the directory lacks
public record BagDirectory(List<Path> files, List<String> problems) {
  /// The name of a ROS 2 bag's description.
  public static final String METADATA = "metadata.yaml";

  private static final int METADATA_BYTES_MAX = 16 << 20;
  private static final Pattern NAME = Pattern.compile("(?i).*\\.(mcap|db3|bag|bag\\.active)");
  private static final Pattern COMPRESSED = Pattern.compile("(?i)\\.zstd?$");
  private static final Pattern NUMBER = Pattern.compile("\\d+");

  /// Lists a directory. The files describe themselves, so `metadata.yaml` may be absent.
  public static BagDirectory of(Path directory) throws IOException {
    List<Path> files;
    try (Stream<Path> all = Files.list(directory)) {
      files =
          all.filter(BagDirectory::hasRecordingName)
              .filter(file -> Files.isRegularFile(file) && !Locations.isClutter(file))
              .sorted(Comparator.comparing(BagDirectory::sortKey))
              .toList();
    }
    Set<String> present =
        files.stream().map(file -> unpacked(name(file))).collect(Collectors.toSet());
    return new BagDirectory(
        files,
        listed(directory.resolve(METADATA)).stream()
            .filter(name -> !present.contains(unpacked(name)))
            .map(name -> METADATA + " lists " + name + ", which is missing")
            .toList());
  }

  /// Returns whether a file is named like a recording, compressed or not. The resource forks that
  /// macOS adds to a copy are not.
  public static boolean hasRecordingName(Path file) {
    return !name(file).startsWith("._") && NAME.matcher(unpacked(name(file))).matches();
  }

  private static String name(Path file) {
    return String.valueOf(file.getFileName());
  }

  private static String unpacked(String name) {
    return COMPRESSED.matcher(name).replaceFirst("");
  }

  private static String sortKey(Path file) {
    return NUMBER.matcher(name(file)).replaceAll(digits -> "%20s".formatted(digits.group()));
  }

  /// Returns the names under `relative_file_paths`, which rosbag2 writes as a block sequence. Old
  /// versions put the directory's name before each.
  private static List<String> listed(Path metadata) throws IOException {
    List<String> names = new ArrayList<>();
    if (!Files.isRegularFile(metadata)) {
      return names;
    }
    String text;
    try (InputStream in = Files.newInputStream(metadata)) {
      text = new String(in.readNBytes(METADATA_BYTES_MAX), UTF_8);
    }
    Pattern item = Pattern.compile("-\\s++(['\"]?+)([^'\"#]{1,4096})\\1(\\s++#.*)?");
    boolean inList = false;
    for (String line : text.lines().map(String::strip).toList()) {
      Matcher match = item.matcher(line);
      if (inList && match.matches()) {
        names.add(match.group(2).strip().replaceFirst("^.*[/\\\\]", ""));
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        inList = line.equals("relative_file_paths:");
      }
    }
    return names;
  }
}
