package dev.varve.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.StoreGuard;
import dev.varve.Varve;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupOptions;
import dev.varve.kv.Backups;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.FormatException;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/// Whatever happens to the files of a backup is noticed by a check, and nothing is restored of it.
@ExtendWith(StoreGuard.class)
final class BackupDamageTest {
  private static final Path BACKUPS = Path.of("/memory/backups");
  private static final Path TO = Path.of("/memory/to");

  /** Every byte of what is at the begin, and then some. */
  private static final int EVERY_BYTE = 1500;

  private static final int STEP = 997;

  private final MemoryFileSystem fs = new MemoryFileSystem();
  private final Backups backups = Varve.backups(fs, BACKUPS);

  @BeforeEach
  void make() {
    try (Store store = BackupFixture.open(fs, Path.of("/memory/store"))) {
      BackupFixture.writeThrough(store, 100);
      store.backup(BACKUPS);
    }
  }

  private List<String> names() throws IOException {
    return fs.list(BACKUPS).stream().filter(name -> !name.equals("LOCK")).toList();
  }

  private void requireNoticed(String what, boolean alsoRestore) throws IOException {
    List<String> problems = backups.check(ProgressListener.NONE).problems();
    assertFalse(problems.isEmpty(), what);
    if (alsoRestore) {
      VarveException refused =
          assertThrows(
              VarveException.class,
              () -> backups.restore(new RestorePoint.Newest(), TO, ProgressListener.NONE),
              what);
      assertTrue(
          refused instanceof CorruptionException || refused instanceof FormatException,
          () -> what + ": " + refused);
      assertEquals(List.of(), fs.exists(TO) ? fs.list(TO) : List.of(), what);
    }
  }

  @Test
  @Tag("soak")
  void each_flipped_byte_is_noticed() throws IOException {
    int flips = 0;
    for (String name : names()) {
      Path path = BACKUPS.resolve(name);
      byte[] sound = fs.bytes(path);
      for (int at = 0; at < sound.length; at += at < EVERY_BYTE ? 1 : STEP) {
        byte[] damaged = sound.clone();
        damaged[at] ^= (byte) (1 << (at & 7));
        fs.replaceBytes(path, damaged);
        requireNoticed("byte " + at + " of " + name, flips++ % 50 == 0);
      }
      fs.replaceBytes(path, sound);
    }
    assertTrue(flips > 5000, "flips: " + flips);
    assertEquals(List.of(), backups.check(ProgressListener.NONE).problems());
  }

  @Test
  @Tag("slow")
  void a_file_that_is_cut_or_missing_or_anothers_is_noticed() throws IOException {
    byte[] other = null;
    for (String name : names()) {
      Path path = BACKUPS.resolve(name);
      byte[] sound = fs.bytes(path);
      for (int length : new int[] {0, 1, 63, 64, sound.length / 2, sound.length - 1}) {
        fs.replaceBytes(path, Arrays.copyOf(sound, length));
        requireNoticed(name + " cut at " + length, true);
      }
      if (other != null) {
        fs.replaceBytes(path, other);
        requireNoticed(name + " is another file", true);
      }
      if (name.endsWith(".data")) {
        fs.delete(path);
        requireNoticed(name + " is missing", true);
      }
      fs.replaceBytes(path, sound);
      other = sound;
    }
  }

  @Test
  void a_full_backup_does_not_depend_on_earlier_ones() throws IOException {
    for (String name : names()) {
      fs.replaceBytes(BACKUPS.resolve(name), new byte[100]);
    }
    try (Store store = BackupFixture.open(fs, Path.of("/memory/store"))) {
      assertThrows(CorruptionException.class, () -> store.backup(BACKUPS));
      store.backup(BACKUPS, BackupOptions.defaults().withFull(true), ProgressListener.NONE);
    }
    var _ = backups.restore(new RestorePoint.Newest(), TO, ProgressListener.NONE);
    try (Store store = BackupFixture.open(fs, TO)) {
      BackupFixture.requireAsOf(store, 100 + BackupFixture.COMMITS_BEFORE);
    }
  }

  @Test
  void an_incremental_backup_copies_again_what_is_missing() throws IOException {
    for (String name : names()) {
      if (name.endsWith(".data")) {
        fs.delete(BACKUPS.resolve(name));
      }
    }
    try (Store store = BackupFixture.open(fs, Path.of("/memory/store"))) {
      store.backup(BACKUPS);
    }
    var _ = backups.restore(new RestorePoint.Newest(), TO, ProgressListener.NONE);
    try (Store store = BackupFixture.open(fs, TO)) {
      BackupFixture.requireAsOf(store, 100 + BackupFixture.COMMITS_BEFORE);
    }
  }
}
