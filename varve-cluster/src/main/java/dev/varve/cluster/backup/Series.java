package dev.varve.cluster.backup;

import static java.util.Objects.requireNonNull;

import dev.varve.Varve;
import dev.varve.fs.ColdObjectException;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.BackupReport;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.Backups;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.PruneReport;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.StoreIoException;
import dev.varve.kv.UsageException;
import dev.varve.kv.VerifyReport;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The backups with one name, as its volumes held them when this object was created.
///
/// A new backup builds only on the newest, which pruning keeps, and pruning leaves files with a
/// higher number alone. The two therefore need no lock.
///
/// @threads safe
public final class Series implements Backups {
  private static final int MANIFEST_BYTES_MAX = 16 << 20;

  private final String name;
  private final List<? extends Volume> volumes;
  private final SortedMap<String, List<Volume>> holders = new TreeMap<>();

  /// @param name what messages call the series
  /// @param volumes in the order in which to read from them
  public Series(String name, List<? extends Volume> volumes) {
    this.name = name;
    this.volumes = volumes;
    for (Volume volume : volumes) {
      volume
          .list()
          .forEach(file -> holders.computeIfAbsent(file, _ -> new ArrayList<>()).add(volume));
    }
  }

  /// Reads a directory on this host.
  public static Series at(Path directory) {
    return new Series(directory.toString(), List.of(new Directory(directory)));
  }

  /// Returns a directory's backups, whether they are a cluster's or a single store's.
  public static Backups orStoreBackups(Path directory) {
    return new Directory(directory).isUsed() ? at(directory) : Varve.backups(directory);
  }

  private List<String> manifestFiles() {
    return holders.keySet().stream().filter(FileNames::isManifest).toList();
  }

  /// Returns the number of the newest backup, or 0.
  public long newest() {
    return manifestFiles().stream().mapToLong(FileNames::number).max().orElse(0);
  }

  private void requireAny() {
    if (newest() == 0) {
      throw new UsageException("there is no backup of a cluster in " + name);
    }
  }

  /// Returns a backup by its number, or the newest for 0.
  public Manifest find(long number) {
    requireAny();
    long wanted = number == 0 ? newest() : number;
    // A number is used again if its manifest reached only nodes that then went down.
    return manifestFiles().stream()
        .filter(file -> FileNames.number(file) == wanted)
        .map(this::read)
        .max(Comparator.comparingLong(Manifest::made))
        .orElseThrow(() -> new UsageException("there is no backup " + wanted + " in " + name));
  }

  /// Like [#find], but the newest backup includes its archived log.
  public Manifest findWithLog(long number) {
    return number == 0 ? archive(find(0), Long.MAX_VALUE).manifest() : find(number);
  }

  /// Returns the time of the newest backup, unless there is none or its manifest is corrupt.
  public Optional<Instant> newestTime() {
    try {
      return newest() == 0 ? Optional.empty() : Optional.of(find(0).info().made());
    } catch (CorruptionException _) {
      return Optional.empty();
    }
  }

  /// Returns whether object storage has moved a file of the newest backup, or of its archived log,
  /// to an archive class.
  public boolean isNewestCold() {
    Set<String> cold =
        volumes.stream().flatMap(volume -> volume.cold().stream()).collect(Collectors.toSet());
    long newest = newest();
    return !cold.isEmpty()
        && (cold.stream().anyMatch(file -> FileNames.number(file) == newest)
            || find(0).runs().stream().anyMatch(run -> cold.contains(run.file())));
  }

  /// Returns the state at a time: that of a point, if no data changed between the two.
  ///
  /// @throws FormatException if the backups hold only an earlier state for certain
  public Manifest findAt(Instant time) {
    Archive found = archiveUpTo(time);
    Manifest state = found.manifest();
    if (!found.isStateAt(millis(time))) {
      throw new FormatException(
          Path.of(name),
          ("the backups in %s do not hold the state at %s: the last one before it is of %s, and"
                  + " data may have changed in between. Nothing was restored; give that time, or"
                  + " accept that earlier state with --or-earlier")
              .formatted(name, time, state.info().made()));
    }
    return state;
  }

  /// Returns the latest state up to a time.
  public Manifest findUpTo(Instant time) {
    return archiveUpTo(time).manifest();
  }

  private static long millis(Instant time) {
    return time.isAfter(Instant.ofEpochMilli(Long.MAX_VALUE))
        ? Long.MAX_VALUE
        : time.toEpochMilli();
  }

  /// A corrupt manifest is an error only if the state could be in its backup.
  private Archive archiveUpTo(Instant time) {
    requireAny();
    CorruptionException next = null;
    for (String file : manifestFiles().reversed()) {
      Manifest backup;
      try {
        backup = read(file);
      } catch (CorruptionException e) {
        next = e;
        continue;
      }
      if (!backup.info().made().isAfter(time)) {
        long until = millis(time);
        if (next != null && archive(backup, Long.MAX_VALUE).manifest().made() < until) {
          throw next;
        }
        return archive(backup, until);
      }
      next = null;
    }
    throw new UsageException(
        "there is no backup up to %s in %s; the oldest is of %s"
            .formatted(time, name, read(manifestFiles().getFirst()).info().made()));
  }

  /// Returns exactly the state that another node has chosen.
  public Manifest findAgain(long number, long made) {
    for (String file : manifestFiles()) {
      if (FileNames.number(file) == number) {
        Manifest state = archive(read(file), made).manifest();
        if (state.made() == made) {
          return state;
        }
      }
    }
    throw new UsageException(
        "%s lacks backup %s as of %s; copy its manifest and shard-0 files there"
            .formatted(name, number, Instant.ofEpochMilli(made)));
  }

  /// Reads every copy of the points, since one may have been made while the file grew.
  private Archive archive(Manifest backup, long until) {
    Archive archive = new Archive(backup);
    holders.forEach((file, copies) -> {
      if (FileNames.isPoints(file) && FileNames.number(file) == backup.number()) {
        copies.forEach(volume -> archive.read(Path.of(name, file), volume.open(file), until));
      }
    });
    return archive;
  }

  private List<Volume> holdersOf(String file) {
    if (!holders.containsKey(file) && FileNames.isLog(file)) {
      // A growing file of points can name a log that is newer than this object.
      return List.copyOf(volumes.stream().filter(volume -> volume.list().contains(file)).toList());
    }
    return holders.getOrDefault(file, List.of());
  }

  /// Reads the first valid copy of a manifest.
  private Manifest read(String file) {
    CorruptionException corrupt = null;
    for (Volume volume : holdersOf(file)) {
      try (InputStream in = volume.open(file)) {
        return Manifest.parse(Path.of(name, file), in.readNBytes(MANIFEST_BYTES_MAX));
      } catch (CorruptionException e) {
        corrupt = e;
      } catch (IOException | StoreIoException e) {
        if ((e instanceof StoreIoException ? e.getCause() : e)
            instanceof ColdObjectException cold) {
          // Like a corrupt manifest, it must stop neither new backups nor restores of later ones.
          throw CorruptionException.ofBackup(
              Path.of(name, file), 0, "a readable manifest", "that " + cold.getReason());
        }
        throw e instanceof IOException failure
            ? new StoreIoException("cannot read " + file, failure)
            : (StoreIoException) e;
      }
    }
    throw requireNonNull(corrupt);
  }

  /// Returns whether a volume has all runs of a shard.
  public boolean isOn(Volume volume, Manifest.Part part) {
    return part.runs().stream().allMatch(run -> holdersOf(run.file()).contains(volume));
  }

  /// Opens a run on the first volume that has it.
  public InputStream open(String file) {
    if (holdersOf(file).isEmpty()) {
      throw new UsageException(
          file + " is missing from " + name + "; copy it there from the node that wrote it");
    }
    return holdersOf(file).getFirst().open(file);
  }

  @Override
  public List<BackupInfo> list() {
    requireAny();
    return manifestFiles().stream().map(file -> read(file).info()).toList();
  }

  @Override
  public List<BackupInfo> archives() {
    return manifestFiles().stream()
        .map(file -> archive(read(file), Long.MAX_VALUE).info())
        .filter(log -> log.files() > 0)
        .toList();
  }

  @Override
  public BackupReport restore(RestorePoint point, Path to, ProgressListener listener) {
    throw new UsageException(
        name + " has backups of a cluster's shards; use 'varve cluster restore'");
  }

  @Override
  public VerifyReport check(ProgressListener listener) {
    requireAny();
    long began = System.nanoTime();
    List<String> problems = new ArrayList<>();
    Map<Manifest.Run, List<Long>> users = new LinkedHashMap<>();
    List<Manifest.Log> logs = new ArrayList<>();
    for (String file : manifestFiles()) {
      try {
        Manifest manifest = read(file);
        manifest
            .runs()
            .forEach(
                run -> users.computeIfAbsent(run, _ -> new ArrayList<>()).add(manifest.number()));
        logs.addAll(archive(manifest, Long.MAX_VALUE).files());
      } catch (CorruptionException e) {
        problems.add(String.valueOf(e.getMessage()));
      }
    }
    users.forEach((run, backups) -> {
      List<Volume> found = holdersOf(run.file());
      String problem = found.isEmpty() ? run.file() + " is missing" : found.getFirst().check(run);
      if (!problem.isEmpty()) {
        problems.add(problem + "; it is needed by the backups " + backups);
      }
    });
    for (Manifest.Log log : logs) {
      List<Volume> found = holdersOf(log.file());
      String problem = found.isEmpty() ? log.file() + " is missing" : found.getFirst().check(log);
      if (!problem.isEmpty()) {
        problems.add(
            problem + "; it is needed by the archive of backup " + FileNames.number(log.file()));
      }
    }
    return new VerifyReport(
        manifestFiles().size() + users.size() + logs.size(),
        users.keySet().stream().mapToLong(Manifest.Run::bytes).sum()
            + logs.stream().mapToLong(Manifest.Log::bytes).sum(),
        0,
        problems,
        unused(manifestFiles(), users.keySet())
            .map(file -> file + " belongs to no backup")
            .toList(),
        Duration.ofNanos(System.nanoTime() - began));
  }

  private Stream<String> unused(List<String> manifests, Collection<Manifest.Run> used) {
    Set<Long> backups = manifests.stream().map(FileNames::number).collect(Collectors.toSet());
    Set<String> files = used.stream().map(Manifest.Run::file).collect(Collectors.toSet());
    return holders.keySet().stream()
        .filter(file -> !FileNames.isManifest(file) && !files.contains(file))
        .filter(file -> !FileNames.isOfArchive(file) || !backups.contains(FileNames.number(file)));
  }

  @Override
  public PruneReport prune(BackupRetention retention) {
    requireAny();
    long began = System.nanoTime();
    List<String> files = manifestFiles();
    List<Long> latest =
        files.reversed().stream()
            .map(FileNames::number)
            .distinct()
            .limit(retention.last())
            .toList();
    Instant oldest = Instant.now().minus(retention.newerThan());
    Map<String, BackupInfo> removed = new LinkedHashMap<>();
    List<Manifest.Run> used = new ArrayList<>();
    for (String file : files) {
      Manifest manifest = read(file);
      if (latest.contains(manifest.number())
          || (!retention.newerThan().isZero() && manifest.info().made().isAfter(oldest))) {
        used.addAll(manifest.runs());
      } else {
        removed.put(file, manifest.info());
      }
    }
    // The manifests go first, so that a crash leaves no backup without its runs.
    long freed = delete(List.copyOf(removed.keySet()));
    long newest = newest();
    List<String> kept = files.stream().filter(file -> !removed.containsKey(file)).toList();
    freed += delete(unused(kept, used).filter(file -> FileNames.number(file) <= newest).toList());
    return new PruneReport(
        List.copyOf(removed.values()),
        kept.size(),
        freed,
        Duration.ofNanos(System.nanoTime() - began));
  }

  /// Deletes what interrupted backups have written since the newest one, if that is allowed.
  /// Returns the number of the next backup, which no remaining file has.
  public long removeUnfinished() {
    long newest = newest();
    List<String> files =
        holders.keySet().stream().filter(file -> FileNames.number(file) > newest).toList();
    try {
      var _ = delete(files);
      return newest + 1;
    } catch (StoreIoException e) {
      if (!(e.getCause() instanceof AccessDeniedException)) {
        throw e;
      }
      return files.stream().mapToLong(FileNames::number).max().orElseThrow() + 1;
    }
  }

  private long delete(List<String> files) {
    return files.isEmpty() ? 0 : volumes.stream().mapToLong(volume -> volume.delete(files)).sum();
  }
}
