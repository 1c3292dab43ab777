package dev.varve.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cluster.storage.ShardStore;
import dev.varve.kv.BackupRetention;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Change;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.EncryptionKey;
import dev.varve.kv.EngineKind;
import dev.varve.kv.FormatException;
import dev.varve.kv.KeyProvider;
import dev.varve.kv.KeyRange;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Snapshot;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.UsageException;
import dev.varve.kv.VarveException;
import dev.varve.kv.VerifyReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Writes a shard's archive as a cluster does, and restores its points.
final class ArchiveTest {
  private static final int MADE = 1000;

  @TempDir Path root;
  private final ShardStore shard = new ShardStore(memory());
  private final Random random = new Random(11);
  private final Map<Long, List<Change>> entries = new HashMap<>();
  private final NavigableMap<Long, String> states = new TreeMap<>();
  private final String points = FileNames.points(1);
  private Manifest.Log log;
  private KeyProvider keys;

  private static Store memory() {
    return Varve.inMemory(StoreOptions.defaults().withSegment(ByteSize.ofBytes(1 << 20)));
  }

  @AfterEach
  void close() {
    shard.close();
  }

  private static String describe(Store store) {
    return store.keyspaces().stream()
        .map(each -> each.name() + each.checksum())
        .toList()
        .toString();
  }

  private void change(int valueBytes) {
    String name = "k" + random.nextInt(2);
    byte[] key = {(byte) random.nextInt(8)};
    byte[] value = new byte[random.nextInt(valueBytes)];
    random.nextBytes(value);
    Change change =
        shard.store().findKeyspace(name).isEmpty()
            ? new Change.CreateKeyspace(name, KeyspaceOptions.of(EngineKind.LSM))
            : switch (random.nextInt(9)) {
              case 0 -> new Change.DropKeyspace(name);
              case 1 -> new Change.Delete(name, key);
              case 2 -> new Change.DeleteRange(name, KeyRange.atLeast(key));
              default -> new Change.Put(name, key, value);
            };
    entries.put(shard.applied() + 1, List.of(change));
    shard.apply(shard.applied() + 1, List.of(change));
  }

  private void backUp(long number, long made) {
    try (Snapshot snapshot = shard.store().snapshot()) {
      Directory directory = new Directory(root);
      var runs =
          new Dump(directory, shard.backedUp(), snapshot, keys, () -> {})
              .write(0, number, List.of());
      var part = new Manifest.Part(0, shard.indexAt(snapshot), runs);
      directory.publish(
          FileNames.manifest(number),
          new Manifest(1, new UUID(0, 0), number, made, List.of(), List.of(part)));
      states.put(made, describe(shard.store()));
    }
  }

  /// The log begins before the backup's snapshot, and moves to a new file at every fourth point.
  private void archive(int count, int valueBytes) {
    Directory directory = new Directory(root);
    IntStream.range(0, 30).forEach(_ -> change(valueBytes));
    backUp(1, MADE);
    long archived = 3;
    long offset = 0;
    for (int point = 0; point < count; point++) {
      IntStream.rangeClosed(0, random.nextInt(5)).forEach(_ -> change(valueBytes));
      log = point % 4 == 0 ? new Manifest.Log(FileNames.log(0, 1), 0) : log;
      var span = new ShardLog.Span(0, archived, shard.applied());
      log = new Manifest.Log(log.file(), ShardLog.append(directory, log, span, entries::get, keys));
      archived = span.last();
      long time = MADE + 10L * (point + 1);
      var end = new Point.End(0, archived, point % 4 == 0 ? log.file() : "", log.bytes());
      offset =
          new Point(1, MADE, time, List.of(), List.of(end), null)
              .appendTo(directory, points, offset);
      states.put(time, describe(shard.store()));
    }
  }

  private String load(Manifest state) {
    try (Store target = memory()) {
      new Loader(Series.at(root)::open, keys, () -> {}).load(state.shards().getFirst(), target);
      return describe(target);
    }
  }

  private VerifyReport check() {
    return Series.at(root).check(ProgressListener.NONE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void every_time_restores_the_last_point_up_to_it(boolean encrypted) {
    keys = encrypted ? EncryptionKey.generate() : null;
    archive(9, encrypted ? 300 : 140_000);
    Series series = Series.at(root);
    states.forEach((time, expected) -> {
      Manifest state = series.findUpTo(Instant.ofEpochMilli(time));
      assertEquals(expected, load(state));
      assertEquals(state, series.findUpTo(Instant.ofEpochMilli(time + 10).minusNanos(1)));
      assertEquals(state, series.findAgain(1, time));
      assertEquals(state, series.findAt(Instant.ofEpochMilli(time)));
      assertThrows(FormatException.class, () -> series.findAt(Instant.ofEpochMilli(time + 1)));
    });
    assertEquals(series.findUpTo(Instant.MAX), series.findWithLog(0));
    assertEquals(MADE, series.findWithLog(1).made());
    assertEquals(shard.applied(), series.archives().getFirst().sequenceNumber());
    assertThrows(UsageException.class, () -> series.findUpTo(Instant.MIN));
    assertThrows(UsageException.class, () -> series.findAgain(1, MADE + 1));
    assertEquals(List.of(), check().problems());
    assertEquals(List.of(), check().notices());
  }

  @Test
  @Tag("slow")
  void a_crash_while_appending_loses_only_the_unfinished_point() throws IOException {
    archive(3, 20);
    Files.write(root.resolve(log.file()), "VARVER".getBytes(UTF_8), StandardOpenOption.APPEND);
    assertEquals(states.lastEntry().getValue(), load(Series.at(root).findWithLog(0)));
    String text = Files.readString(root.resolve(points));
    for (int length = 0; length < text.length(); length++) {
      Files.writeString(root.resolve(points), text.substring(0, length));
      long lines = text.chars().limit(length + 1).filter(c -> c == '\n').count();
      assertEquals(MADE + 10 * lines, Series.at(root).findWithLog(0).made());
      assertTrue(check().isSound());
    }
  }

  @Test
  void a_log_that_began_after_the_listing_is_found() throws IOException {
    archive(5, 20);
    Path aside = Files.move(root.resolve(log.file()), root.resolve("aside"));
    Series listed = Series.at(root);
    assertFalse(listed.check(ProgressListener.NONE).isSound());
    Files.move(aside, root.resolve(log.file()));
    assertEquals(List.of(), listed.check(ProgressListener.NONE).problems());
  }

  @Test
  void corruption_is_reported_by_checks_and_restores() throws IOException {
    archive(4, 20);
    for (String file : List.of(log.file(), points)) {
      byte[] valid = Files.readAllBytes(root.resolve(file));
      for (int round = 0; round < 40; round++) {
        // The last line of the points counts as torn.
        int at = random.nextInt(file.equals(points) ? valid.length / 2 : valid.length);
        byte[] damaged = valid.clone();
        damaged[at] ^= (byte) (1 << random.nextInt(8));
        boolean cut = round % 4 == 0 && !file.equals(points);
        Files.write(root.resolve(file), cut ? Arrays.copyOf(valid, at) : damaged);
        assertFalse(check().isSound(), file + " at " + at);
        assertThrows(VarveException.class, () -> load(Series.at(root).findWithLog(0)));
      }
      Files.write(root.resolve(file), valid);
    }
  }

  @Test
  void a_corrupt_manifest_blocks_only_the_times_that_it_may_cover() throws IOException {
    archive(3, 20);
    backUp(2, 2 * MADE);
    for (String file : new Directory(root).list()) {
      if (FileNames.isManifest(file) && FileNames.number(file) == 2) {
        Files.writeString(root.resolve(file), "damaged");
      }
    }
    Series series = Series.at(root);
    assertEquals(states.get(MADE + 20L), load(series.findUpTo(Instant.ofEpochMilli(MADE + 25))));
    assertThrows(CorruptionException.class, () -> series.findUpTo(Instant.ofEpochMilli(MADE + 31)));
    assertThrows(UsageException.class, () -> series.findUpTo(Instant.EPOCH));
  }

  @Test
  void an_archive_is_pruned_with_its_backup_and_cannot_continue() {
    archive(2, 20);
    var span = new ShardLog.Span(0, shard.applied(), shard.applied() + 1);
    Runnable append = () -> ShardLog.append(new Directory(root), log, span, entries::get, keys);
    assertThrows(ShardLog.GapException.class, append::run);
    change(20);
    backUp(2, 2 * MADE);
    assertEquals(0, Series.at(root).prune(BackupRetention.ofLast(2)).removed().size());
    assertEquals(
        states.get(MADE + 20L), load(Series.at(root).findUpTo(Instant.ofEpochMilli(2 * MADE - 1))));
    assertEquals(1, Series.at(root).prune(BackupRetention.ofLast(1)).removed().size());
    assertEquals(2, new Directory(root).list().size());
    assertThrows(ShardLog.GapException.class, append::run);
  }
}
