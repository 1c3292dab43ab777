package dev.varve.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.backup.BackupFile.Role;
import dev.varve.format.Envelope;
import dev.varve.format.FileKind;
import dev.varve.format.StoreId;
import dev.varve.kv.CorruptionException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// A manifest that was made to do harm does none, though its checksums are right.
final class BackupManifestTest {
  private static final Path PATH = Path.of("manifest");
  private static final StoreId STORE = new StoreId(1, 2);

  private static BackupPart part(long backup, int file, long offset, int length) {
    return new BackupPart(backup, file, offset, length, new byte[Sha256.BYTES]);
  }

  private static BackupManifest of(BackupFile... files) {
    Envelope envelope = Envelope.of(FileKind.BACKUP, STORE, 0, 7, 1000);
    return new BackupManifest(envelope, 12, 10, List.of(files));
  }

  private static BackupFile catalog() {
    return new BackupFile("CATALOG", Role.STORE, List.of(part(7, 0, 64, 10)));
  }

  private static void requireRefused(BackupManifest manifest, String why) {
    CorruptionException refused =
        assertThrows(
            CorruptionException.class, () -> BackupManifest.decode(PATH, manifest.encode(), 0, 7));
    assertTrue(refused.found().contains(why), refused::getMessage);
  }

  @Test
  void what_is_written_is_read() {
    BackupFile table = new BackupFile("ks-1-2.sst", Role.FINISHED, List.of(part(3, 1, 70, 5)));
    BackupManifest read = BackupManifest.decode(PATH, of(catalog(), table).encode(), 0, 7);
    assertEquals(12, read.sequence());
    assertEquals(15, read.bytes());
    assertEquals(10, read.addedBytes());
    assertEquals(
        List.of("CATALOG", "ks-1-2.sst"), read.files().stream().map(BackupFile::name).toList());
    assertEquals(Role.FINISHED, read.files().get(1).role());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "../CATALOG",
        "/etc/passwd",
        "..",
        ".",
        "",
        "LOCK",
        "CATALOG.tmp",
        "a/ks-1-2.sst",
        "ks-1-2.sst/..",
        "C:\\boot.ini",
        "ks-01-2.sst",
        "ks-1-2.sst\0",
        "notes.txt"
      })
  void a_name_that_is_no_files_of_a_store_is_refused(String name) {
    requireRefused(
        of(catalog(), new BackupFile(name, Role.STORE, List.of())), "no file's name in a store");
  }

  @Test
  void what_no_backup_can_have_is_refused() {
    requireRefused(of(), "no catalog");
    requireRefused(of(catalog(), catalog()), "twice");
    for (BackupPart part :
        List.of(
            part(8, 0, 64, 1),
            part(0, 0, 64, 1),
            part(7, -1, 64, 1),
            part(7, 0, 63, 1),
            part(7, 0, 64, 0),
            part(7, 0, 64, -5),
            part(7, 0, 64, BackupPart.BYTES + 1))) {
      requireRefused(
          of(catalog(), new BackupFile("ks-1-2.sst", Role.STORE, List.of(part))), "a part of");
    }
  }

  @Test
  void names_are_told_apart() {
    for (BackupFileName name :
        List.of(
            new BackupFileName.Manifest(1),
            new BackupFileName.Manifest(12_345_678_901L),
            new BackupFileName.Data(3, 0),
            new BackupFileName.Data(3, 1_234_567),
            new BackupFileName.Lock())) {
      assertEquals(name, BackupFileName.parse(name.toString()));
    }
    assertInstanceOf(
        BackupFileName.Temporary.class, BackupFileName.parse("backup-0000000001.manifest.tmp"));
    for (String foreign :
        List.of(
            "backup-1.manifest",
            "backup-00000000001.manifest",
            "backup-0000000001.data",
            "backup-0000000001-1.data",
            "backup-99999999999999999999.manifest",
            "CATALOG",
            "x.tmp")) {
      assertInstanceOf(BackupFileName.Foreign.class, BackupFileName.parse(foreign), foreign);
    }
  }
}
