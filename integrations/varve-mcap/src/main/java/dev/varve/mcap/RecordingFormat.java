package dev.varve.mcap;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.mcap.file.Db3Reader;
import dev.varve.mcap.file.McapReader;
import dev.varve.mcap.file.RecordSource;
import dev.varve.mcap.file.Ros1Reader;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The formats of a recording's file.
public enum RecordingFormat {
  /// MCAP.
  MCAP,
  /// A ROS 1 bag.
  ROS1,
  /// A ROS 2 bag in a SQLite database.
  DB3;

  /// Returns the format of an uncompressed file by its content, or null if it is no recording.
  public static @Nullable RecordingFormat of(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return null;
    }
    if (McapReader.isMcap(file)) {
      return MCAP;
    }
    String start = new String(start(file), ISO_8859_1);
    if (start.startsWith(Ros1Reader.MAGIC)) {
      return ROS1;
    }
    return start.equals(Db3Reader.MAGIC) && Db3Reader.isBag(file) ? DB3 : null;
  }

  static byte[] start(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      return in.readNBytes(Db3Reader.MAGIC.length());
    }
  }

  RecordSource open(Path file, String name, Consumer<String> problems) throws IOException {
    return switch (this) {
      case MCAP -> new McapReader(file, problems);
      case ROS1 -> new Ros1Reader(file, name, problems);
      case DB3 -> new Db3Reader(file, problems);
    };
  }
}
