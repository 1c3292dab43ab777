package dev.varve.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonInclude;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.server.cluster.LayoutStatus;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/// The contents of one backup of a cluster.
///
/// @param cluster the id of the cluster that was backed up
/// @param made the time of the cut, in milliseconds since 1970
/// @param slots the owner of every slot at the cut, in slot order
/// @param shards in ascending order, beginning with shard 0
public record Manifest(
    int format,
    UUID cluster,
    long number,
    long made,
    List<LayoutStatus.Range> slots,
    List<Part> shards) {
  /// The version of the format.
  public static final int FORMAT = 1;

  private static final int TRAILER_BYTES = 65;

  /// One shard's share of a backup.
  ///
  /// @param index the shard's log index at the cut
  /// @param runs a full run, then the changes to it, oldest first
  /// @param logs the archived entries to apply after the runs; a stored manifest has none
  public record Part(
      int shard,
      long index,
      List<Run> runs,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<Log> logs) {
    public Part {
      logs = Objects.requireNonNullElse(logs, List.of());
    }

    public Part(int shard, long index, List<Run> runs) {
      this(shard, index, runs, List.of());
    }

    public long bytes() {
      return runs.stream().mapToLong(Run::bytes).sum();
    }
  }

  /// A file of sorted entries.
  ///
  /// @param key the id of the master key; empty if the file is not encrypted
  public record Run(String file, long bytes, String sha256, String key) {
    public Run {
      if (!FileNames.isRun(file)) {
        throw new IllegalArgumentException("not the name of a run: " + file);
      }
    }
  }

  /// The first `bytes` of a [ShardLog].
  public record Log(String file, long bytes) {
    public Log {
      if (!FileNames.isLog(file)) {
        throw new IllegalArgumentException("not the name of a log: " + file);
      }
    }
  }

  public Optional<Part> part(int shard) {
    return shards.stream().filter(part -> part.shard == shard).findFirst();
  }

  List<Run> runs() {
    return shards.stream().flatMap(part -> part.runs.stream()).toList();
  }

  /// Describes the backup. Its sequence number is the log index of shard 0.
  public BackupInfo info() {
    long index = shards.getFirst().index;
    return new BackupInfo(
        number,
        Instant.ofEpochMilli(made),
        index,
        index,
        runs().size(),
        runs().stream().mapToLong(Run::bytes).sum(),
        runs().stream()
            .filter(run -> FileNames.number(run.file) == number)
            .mapToLong(Run::bytes)
            .sum());
  }

  byte[] toBytes() {
    String json = JsonMapper.shared().writeValueAsString(this) + "\n";
    return (json + trailer(json.getBytes(UTF_8))).getBytes(UTF_8);
  }

  private static String trailer(byte[] json) {
    return HexFormat.of().formatHex(sha256().digest(json)) + "\n";
  }

  static Manifest parse(Path file, byte[] bytes) {
    byte[] json = Arrays.copyOf(bytes, Math.max(0, bytes.length - TRAILER_BYTES));
    if (!trailer(json).equals(new String(bytes, json.length, bytes.length - json.length, UTF_8))) {
      throw CorruptionException.ofBackup(file, 0, "a manifest with its checksum", "other bytes");
    }
    try {
      if (JsonMapper.shared().readTree(json).path("format").asInt(0) != FORMAT) {
        throw new FormatException(file, "a newer version of Varve wrote " + file);
      }
      return JsonMapper.shared().readValue(json, Manifest.class);
    } catch (JacksonException e) {
      throw CorruptionException.ofBackup(file, 0, "a manifest", e.getOriginalMessage());
    }
  }

  static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
