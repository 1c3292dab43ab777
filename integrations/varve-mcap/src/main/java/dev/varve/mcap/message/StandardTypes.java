package dev.varve.mcap.message;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Finds the definitions of ROS 2 types that a recording names but does not define.
public final class StandardTypes {
  private static final int TYPES_MAX = 1000;
  private static final int FILE_BYTES_MAX = 1 << 20;

  private final List<Path> prefixes = new ArrayList<>();
  private final Map<String, String> builtIn = new HashMap<>();

  /// Looks in the installations that `AMENT_PREFIX_PATH` lists, and then among the built-in types.
  public StandardTypes() {
    this(Objects.requireNonNullElse(System.getenv("AMENT_PREFIX_PATH"), ""));
  }

  StandardTypes(String prefixPath) {
    for (String prefix : prefixPath.split(File.pathSeparator, -1)) {
      if (!prefix.isEmpty()) {
        prefixes.add(Path.of(prefix));
      }
    }
  }

  /// Returns a `ros2msg` schema with all types that this one uses, or null if any is unknown.
  public byte @Nullable [] schema(String name) {
    List<String> types = new ArrayList<>(List.of(RosSchema.withoutFolder(name)));
    StringBuilder schema = new StringBuilder();
    try {
      for (int i = 0; i < types.size(); i++) {
        String type = types.get(i);
        String text = i < TYPES_MAX && type.matches("\\w{1,100}/\\w{1,100}") ? find(type) : null;
        if (text == null) {
          return null;
        }
        schema.append(i == 0 ? "" : "=".repeat(80) + "\nMSG: " + type + "\n");
        schema.append(text).append('\n');
        for (RosSchema.Member member : new RosSchema(type, text, false).members(type)) {
          if (member.type().contains("/") && !types.contains(member.type())) {
            types.add(member.type());
          }
        }
      }
    } catch (DecodeException _) {
      return null;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return schema.toString().getBytes(UTF_8);
  }

  private @Nullable String find(String type) throws IOException {
    for (Path prefix : prefixes) {
      Path file = prefix.resolve("share/" + type.replace("/", "/msg/") + ".msg");
      if (Files.isRegularFile(file) && Files.size(file) <= FILE_BYTES_MAX) {
        return new String(Files.readAllBytes(file), UTF_8);
      }
    }
    if (builtIn.isEmpty()) {
      try (InputStream in = StandardTypes.class.getResourceAsStream("ros2-types.txt")) {
        new String(requireNonNull(in).readAllBytes(), UTF_8)
            .lines()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(":", 2))
            .forEach(parts -> builtIn.put(parts[0], parts[1].strip().replace(", ", "\n")));
      }
    }
    return builtIn.get(type);
  }
}
