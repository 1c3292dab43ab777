package dev.varve.cli.transfer;

import dev.varve.kv.EngineKind;
import dev.varve.kv.ImportFormat;
import dev.varve.kv.ImportSource;
import dev.varve.kv.KeyspaceOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A product whose stores are text files: each line is a keyspace's name and its keys, with blanks
/// between; each value is the type that the file was opened with. A line `!` cannot be read.
public final class PlantedFormat implements ImportFormat {
  /// Made by [java.util.ServiceLoader].
  public PlantedFormat() {}

  @Override
  public String name() {
    return "planted";
  }

  @Override
  public Opened open(Path path, String types) throws IOException {
    List<Line> lines = new ArrayList<>();
    for (String line : Files.readAllLines(path)) {
      String[] words = line.split(" ");
      lines.add(new Line(words[0], List.of(words).subList(1, words.length), "" + types));
    }
    if (lines.isEmpty()) {
      throw new IOException("it is empty");
    }
    return new Opened() {
      @Override
      public List<Line> sources() {
        return lines;
      }

      @Override
      public void close() {}
    };
  }

  private record Line(String keyspace, List<String> keys, String value) implements ImportSource {
    @Override
    public KeyspaceOptions options() {
      return KeyspaceOptions.of(EngineKind.BTREE);
    }

    @Override
    public long count() {
      return keys.size();
    }

    @Override
    public void readTo(Receiver receiver) throws IOException {
      for (String key : keys) {
        if (key.equals("!")) {
          throw new IOException("planted");
        }
        receiver.put(key.getBytes(StandardCharsets.UTF_8), value.getBytes(StandardCharsets.UTF_8));
      }
    }
  }
}
