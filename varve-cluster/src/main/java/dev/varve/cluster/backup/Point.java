package dev.varve.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.FormatException;
import dev.varve.server.cluster.LayoutStatus;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// A cut of all shards up to which their logs are archived. It is one line of a backup's file of
/// points, and lists only what has changed since the line before.
///
/// @param base the time of the backup's cut, which distinguishes backups with the same number
/// @param made the time of this cut, in milliseconds since 1970; later than all earlier points
/// @param slots the owner of every slot; empty if they are unchanged
/// @param quietUntil the data was that of the point before until this time; null if that is unknown
public record Point(
    int format,
    long base,
    long made,
    List<LayoutStatus.Range> slots,
    List<End> shards,
    @Nullable Long quietUntil) {
  /// The version of the format.
  public static final int FORMAT = 1;

  private static final int CHECKSUM_DIGITS = 8;

  /// Where a shard's archived log ends.
  ///
  /// @param file the log's next file; empty if the last one has grown
  public record End(int shard, long index, String file, long bytes) {}

  /// Durably writes this point at an offset of a file, and returns the file's new length.
  public long appendTo(Directory directory, String file, long offset) {
    String json = JsonMapper.shared().writeValueAsString(this);
    return directory.append(
        file, offset, out -> out.write((json + checksum(json) + "\n").getBytes(UTF_8)));
  }

  private static String checksum(String json) {
    CRC32C sum = new CRC32C();
    sum.update(json.getBytes(UTF_8));
    return HexFormat.of().toHexDigits((int) sum.getValue());
  }

  /// Returns null if the line does not match its checksum.
  static @Nullable Point parse(Path file, String line) {
    String json = line.substring(0, Math.max(0, line.length() - CHECKSUM_DIGITS));
    if (json.isEmpty() || !line.endsWith(checksum(json))) {
      return null;
    }
    if (!json.startsWith("{\"format\":" + FORMAT + ",")) {
      throw new FormatException(file, "a newer version of Varve wrote " + file);
    }
    return JsonMapper.shared().readValue(json, Point.class);
  }
}
