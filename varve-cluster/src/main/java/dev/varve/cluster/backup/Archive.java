package dev.varve.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.kv.BackupInfo;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.StoreIoException;
import dev.varve.server.cluster.LayoutStatus;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;

/// Extends a backup by the [points][Point] of its archived log.
///
/// @threads one at a time
final class Archive {
  private final Manifest backup;
  private final Map<Integer, List<Manifest.Log>> logs = new HashMap<>();
  private List<LayoutStatus.Range> slots;
  private long made;
  private long firstShardIndex;
  private long quietUntil;

  Archive(Manifest backup) {
    this.backup = backup;
    slots = backup.slots();
    made = backup.made();
    firstShardIndex = backup.info().sequenceNumber();
  }

  /// Adds the points up to a time, and closes `source`. Ignores those of another backup, those that
  /// another copy of the file has supplied, and a last line that a crash has torn.
  void read(Path file, InputStream source, long until) {
    try (BufferedReader lines = new BufferedReader(new InputStreamReader(source, UTF_8))) {
      long offset = 0;
      for (String line;
          made < until && (line = lines.readLine()) != null;
          offset += line.length() + 1) {
        Point point = Point.parse(file, line);
        if (point == null && lines.readLine() != null) {
          throw CorruptionException.ofBackup(
              file, offset, "a line with its checksum", "other bytes");
        }
        if (point == null || point.base() != backup.made()) {
          return;
        }
        if (point.made() > until) {
          quietUntil = point.quietUntil() == null ? 0 : point.quietUntil();
          return;
        }
        if (point.made() > made) {
          add(point);
        }
      }
    } catch (JacksonException | IllegalArgumentException e) {
      throw CorruptionException.ofBackup(file, 0, "a point", String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new StoreIoException("cannot read " + file, e);
    }
  }

  private void add(Point point) {
    made = point.made();
    slots = point.slots().isEmpty() ? slots : point.slots();
    for (Point.End end : point.shards()) {
      List<Manifest.Log> files = logs.computeIfAbsent(end.shard(), _ -> new ArrayList<>());
      String file =
          end.file().isEmpty() && !files.isEmpty() ? files.removeLast().file() : end.file();
      files.add(new Manifest.Log(file, end.bytes()));
      firstShardIndex = end.shard() == 0 ? end.index() : firstShardIndex;
    }
  }

  /// Returns whether [#manifest] is known to be the state at the time that was read up to.
  boolean isStateAt(long until) {
    return made == until || quietUntil > until;
  }

  List<Manifest.Log> files() {
    return logs.values().stream().flatMap(List::stream).toList();
  }

  /// Returns the backup as of the last point added.
  Manifest manifest() {
    List<Manifest.Part> parts =
        backup.shards().stream()
            .map(part ->
                new Manifest.Part(
                    part.shard(),
                    part.index(),
                    part.runs(),
                    logs.getOrDefault(part.shard(), List.of())))
            .toList();
    return new Manifest(backup.format(), backup.cluster(), backup.number(), made, slots, parts);
  }

  /// See [dev.varve.kv.Backups#archives].
  BackupInfo info() {
    long bytes = files().stream().mapToLong(Manifest.Log::bytes).sum();
    return new BackupInfo(
        backup.number(),
        Instant.ofEpochMilli(made),
        firstShardIndex,
        backup.info().sequenceNumber(),
        files().size(),
        bytes,
        bytes);
  }
}
