package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.base.Clock;
import dev.varve.base.InlineBackground;
import dev.varve.fs.CrashImage;
import dev.varve.fs.Fault;
import dev.varve.fs.FaultFileSystem;
import dev.varve.fs.FaultRule;
import dev.varve.fs.FileOperation;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.ByteSize;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceOptions;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.StoreOptions;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Whatever happens while an engine is switched, at whichever operation on a file: the keyspace has
/// its old engine or the new one, and every commit that was acknowledged.
final class EngineSwitchCrashTest {
  private static final int ENTRIES = 700;
  private static final List<CrashImage.Mode> MODES = List.of(CrashImage.Mode.values());

  private static final StoreOptions OPTIONS =
      StoreOptions.defaults()
          .withDurability(Durability.SYNC)
          .withSegment(ByteSize.ofKibibytes(64))
          .withMemory(ByteSize.ofMebibytes(16));

  /** What was acknowledged. */
  private final NavigableMap<String, String> model = new TreeMap<>();

  /** What is being written, or null. */
  private @Nullable String writing;

  private final Set<EngineKind> found = EnumSet.noneOf(EngineKind.class);
  private long images;
  private int writes;

  /** What was wrong first: an error in the middle of an operation would fail the store instead. */
  private @Nullable AssertionError wrong;

  static Stream<Arguments> pairs() {
    return EngineSwitchTest.pairs();
  }

  /** Each look at it is a tenth of a second later, so that listeners hear of each part. */
  private static final class FastClock implements Clock {
    private long nanos;

    @Override
    public synchronized long nanos() {
      return nanos += 100_000_000;
    }

    @Override
    public long wallMillis() {
      return 1_767_225_600_000L;
    }
  }

  private static byte[] b(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static String key(int number) {
    return "key-" + number;
  }

  private void put(Keyspace keyspace, String key, String value) {
    writing = key + "=" + value;
    keyspace.put(b(key), b(value));
    model.put(key, value);
    writing = null;
  }

  private void delete(Keyspace keyspace, String key) {
    writing = key + "=";
    keyspace.delete(b(key));
    model.remove(key);
    writing = null;
  }

  /** Writes while the switch goes on: to what was copied, to what was not, and new keys. */
  private void write(Keyspace keyspace) {
    writes++;
    put(keyspace, key(writes), "again " + writes);
    put(keyspace, key(ENTRIES - writes), "again " + writes);
    put(keyspace, "new-" + writes, "new");
    delete(keyspace, key(ENTRIES / 2 + writes));
    delete(keyspace, key(100 + writes));
  }

  private static Store open(dev.varve.fs.FileSystem fs) {
    return StoreFixture.open(fs, OPTIONS, new InlineBackground(), new FastClock());
  }

  private void fill(Keyspace keyspace) {
    for (int i = 0; i < ENTRIES; i++) {
      model.put(key(i), "value " + i);
      keyspace.put(b(key(i)), b("value " + i), Durability.NONE);
    }
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("soak")
  void a_cut_at_any_operation_leaves_one_engine_with_every_commit(EngineKind from, EngineKind to)
      throws IOException {
    MemoryFileSystem memory = new MemoryFileSystem();
    boolean[] watching = {false};
    FaultFileSystem observed =
        new FaultFileSystem(
            memory,
            operation -> {
              if (watching[0] && operation.kind().changes() && wrong == null) {
                look(memory, from + " to " + to + " before " + operation);
              }
            });
    try (Store store = open(observed)) {
      Keyspace keyspace = store.keyspace("things", KeyspaceOptions.of(from));
      fill(keyspace);
      store.sync();
      watching[0] = true;
      store.switchEngine(
          keyspace,
          KeyspaceOptions.of(to),
          progress -> {
            if (progress.task().startsWith("switch")) {
              write(keyspace);
            }
            return true;
          });
      write(keyspace);
      look(memory, from + " to " + to + " at the end");
    }
    if (wrong != null) {
      throw wrong;
    }
    assertTrue(images > 60 && writes > 2, images + " images, " + writes + " writes");
    assertEquals(EnumSet.of(from, to), found);
  }

  /**
   * What a power cut would leave now: of two kinds, one of them with nothing but what was synced.
   */
  private void look(MemoryFileSystem memory, String what) {
    images++;
    CrashImage.Mode mode = MODES.get((int) (images % MODES.size()));
    for (CrashImage image :
        List.of(new CrashImage(images, mode), new CrashImage(images, MODES.getFirst()))) {
      try {
        recover(memory.crash(image), what + ", " + image);
      } catch (AssertionError e) {
        wrong = e;
      } catch (IOException | VarveException e) {
        wrong = new AssertionError(what + ", " + image, e);
      }
    }
  }

  private void recover(MemoryFileSystem left, String what) throws IOException {
    try (Store store = open(left)) {
      Keyspace keyspace = store.findKeyspace("things").orElseThrow();
      found.add(keyspace.options().engine());
      requireModel(keyspace, what);
      if (images % 8 == 0) {
        assertEquals(List.of(), store.verify(true, ProgressListener.NONE).problems(), what);
      }
      keyspace.put(b("last"), b("last"));
      store.flush();
      requireFilesOfOneEngine(left, what);
    }
    try (Store store = open(left)) {
      assertArrayEquals(b("last"), store.keyspace("things").get(b("last")), what);
    }
  }

  /** Each acknowledged commit is there, and what was being written is there or not. */
  private void requireModel(Keyspace keyspace, String what) {
    NavigableMap<String, String> there = new TreeMap<>();
    try (Cursor cursor = keyspace.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        there.put(
            new String(cursor.key(), StandardCharsets.UTF_8),
            new String(cursor.value(), StandardCharsets.UTF_8));
      }
    }
    if (there.equals(model)) {
      return;
    }
    NavigableMap<String, String> withWriting = new TreeMap<>(model);
    String written = writing;
    if (written != null) {
      int middle = written.indexOf('=');
      String value = written.substring(middle + 1);
      if (value.isEmpty()) {
        withWriting.remove(written.substring(0, middle));
      } else {
        withWriting.put(written.substring(0, middle), value);
      }
    }
    assertEquals(withWriting, there, what);
  }

  private static void requireFilesOfOneEngine(MemoryFileSystem fs, String what) throws IOException {
    Set<String> numbers = new HashSet<>();
    for (String name : fs.list(StoreFixture.DIRECTORY)) {
      if (name.startsWith("ks-")) {
        numbers.add(name.substring(0, name.indexOf('-', 3)));
      }
    }
    assertTrue(numbers.size() <= 1, what + ": " + numbers);
  }

  @ParameterizedTest
  @MethodSource("pairs")
  @Tag("soak")
  void an_error_at_any_operation_leaves_one_engine_with_every_commit(EngineKind from, EngineKind to)
      throws IOException {
    long[] span = new long[2];
    switchWith(from, to, null, span);
    long count = span[1] - span[0];
    assertTrue(count > 20, count + " operations");
    for (Fault.Errno error : List.of(Fault.Errno.EIO, Fault.Errno.ENOSPC)) {
      for (long index = span[0]; index < span[1]; index += Math.max(1, count / 40)) {
        switchWith(
            from,
            to,
            FaultRule.when(FaultRule.index(index)).then(new Fault.Refused(error)),
            new long[2]);
      }
    }
  }

  /** Switches with an error on the way; notes between which operations on files it did. */
  private void switchWith(EngineKind from, EngineKind to, @Nullable FaultRule rule, long[] span)
      throws IOException {
    String what = from + " to " + to + " with " + rule;
    model.clear();
    writes = 0;
    MemoryFileSystem memory = MemoryFileSystem.withoutCrashes();
    Consumer<FileOperation> nobody = _ -> {};
    FaultFileSystem faulty = new FaultFileSystem(memory, nobody);
    if (rule != null) {
      var _ = faulty.with(rule);
    }
    Store store = open(faulty);
    try {
      Keyspace keyspace = store.keyspace("things", KeyspaceOptions.of(from));
      fill(keyspace);
      store.sync();
      span[0] = faulty.operationCount();
      try {
        store.switchEngine(keyspace, to);
        assertEquals(to, keyspace.options().engine(), what);
      } catch (VarveException e) {
        assertTrue(rule != null, () -> what + ": " + e);
        if (!store.stats().failed()) {
          assertEquals(from, keyspace.options().engine(), () -> what + " said that it failed");
        }
      }
      span[1] = faulty.operationCount();
      faulty.heal();
      requireModel(keyspace, what);
      if (!store.stats().failed()) {
        put(keyspace, "later", "later");
        store.flush();
        requireModel(keyspace, what);
      }
    } finally {
      close(store);
    }
    try (Store again = open(memory)) {
      requireModel(again.keyspace("things"), what + " again");
    }
  }

  /** A store that has failed says so when it is closed. */
  private static void close(Store store) {
    boolean failed = store.stats().failed();
    assertEquals(failed, store.hasFailed());
    try {
      store.close();
    } catch (VarveException e) {
      assertTrue(failed, () -> "closing: " + e);
    }
  }
}
