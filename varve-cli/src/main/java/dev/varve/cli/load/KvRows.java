package dev.varve.cli.load;

import dev.varve.cli.input.Inputs;
import dev.varve.cli.input.ReadOptions;
import dev.varve.cli.load.LineSource.Line;
import dev.varve.cli.text.Escapes;
import dev.varve.kv.Limits;
import dev.varve.kv.UsageException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Rows as `dump` writes them: the key, a tab, the value, both as [Escapes] has them.
///
/// @threads one at a time
final class KvRows implements RowReader {
  private final LineSource lines;

  KvRows(BufferedInputStream in, @Nullable String key, ReadOptions options) throws IOException {
    if (key != null || !options.layout().equals(ReadOptions.DEFAULTS)) {
      throw new UsageException(
          "the kv format has a fixed layout; omit --key and the csv and encoding options");
    }
    if (HexFormat.of().formatHex(Inputs.peek(in, 4)).matches("fffe..00|feff00..")) {
      throw new UsageException("the input is UTF-16; convert it to UTF-8, as dump wrote it");
    }
    Long limit = options.recordSize();
    this.lines = new LineSource(in, limit == null ? Limits.VALUE_BYTES_MAX : limit.intValue());
  }

  @Override
  public @Nullable Row next() throws IOException {
    Line line = lines.next();
    while (line != null && !line.isTooLong() && line.bytes().length == 0) {
      line = lines.next();
    }
    if (line == null) {
      return null;
    }
    if (line.isTooLong()) {
      return RowReader.tooLong(line.number());
    }
    byte[] bytes = line.bytes();
    int tab = 0;
    while (tab < bytes.length && bytes[tab] != '\t') {
      tab++;
    }
    if (tab == bytes.length) {
      return new Row.Malformed(line.number(), "there is no tab between key and value");
    }
    try {
      return RowReader.checked(
          line.number(),
          Escapes.unescape(bytes, 0, tab),
          Escapes.unescape(bytes, tab + 1, bytes.length));
    } catch (IllegalArgumentException e) {
      return new Row.Malformed(line.number(), String.valueOf(e.getMessage()));
    }
  }
}
