package dev.varve.format;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.Varve;
import dev.varve.backup.BackupSource;
import dev.varve.backup.BackupWriter;
import dev.varve.backup.ByteProgress;
import dev.varve.base.Clock;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.BackupInfo;
import dev.varve.kv.FileInspection;
import dev.varve.kv.History;
import dev.varve.kv.ProgressListener;
import dev.varve.store.inspect.FileInspector;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The page of backups says what they are, as [FormatPagesTest] has it for the others.
final class BackupPageTest {
  private static final long MADE_MILLIS = 1_767_225_600_000L;
  private static final Path STORE = Path.of("/memory/store");
  private static final Path BACKUPS = Path.of("/memory/backups");
  private static final Path MANIFEST = BACKUPS.resolve("backup-0000000002.manifest");
  private static final String SSTABLE = "ks-1-7.sst";
  private static final byte[] HISTORY =
      HistoryFile.encode(HistoryFile.first(FormatPagesTest.STORE));

  /// The page's example as release 0.3.0 wrote it.
  private static final String VERSION_1 =
      """
      56415256450d0a1a0a000100000000000102030405060708090a0b0c0d0e0f1000000000000000000200000000
      00000000a8da769b01000000000000c663364209000000000000000800000000000000020000000a0000006b73
      2d312d372e7373740101000000010000000000000000000000400000000000000003000000ba7816bf8f01cfea
      414140de5dae2223b00361a396177a9cb410ff61f20015ad07000000434154414c4f4700010000000200000000
      00000001000000400000000000000005000000b4c9e14061c2fd453b36700e3b0da008db2189c711ac629f0f58
      3089164e267d9834a18ec369a203deb89c3cd88b6d6bf0567840fe615d7f8a77ab6e83e585d9
      """;

  private static byte[] b(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (GeneralSecurityException e) {
      throw new AssertionError(e);
    }
  }

  private static void backUp(MemoryFileSystem fs, String catalog, long sequence)
      throws IOException {
    History history = HistoryFile.first(FormatPagesTest.STORE);
    BackupSource source = new BackupSource(FormatPagesTest.STORE, history, sequence, null);
    ByteProgress progress = new ByteProgress(ProgressListener.NONE, Clock.SYSTEM);
    try (BackupWriter writer = BackupWriter.begin(fs, BACKUPS, source, false, progress)) {
      writer.add(STORE, FileImage.finished(SSTABLE, 3));
      writer.add(STORE, FileImage.made("CATALOG", b(catalog)));
      BackupInfo made = writer.finish(sequence, sequence - 1, MADE_MILLIS, source);
      assertEquals(8, made.bytes());
    }
  }

  private static void part(HexExample example, long backup, int file, byte[] bytes) {
    assertEquals(backup, example.number("added by backup", 8));
    assertEquals(file, example.number("file", 4));
    assertEquals(64, example.number("offset", 8));
    assertEquals(bytes.length, example.number("length", 4));
    example.raw("SHA-256", 32);
  }

  private static int file(HexExample example, String name, int role) {
    assertEquals(name, example.text("name", (int) example.number("name length", 4)));
    assertEquals(role, example.number("role", 1));
    return (int) example.number("parts", 4);
  }

  private static void walk(HexExample example) {
    int _ = FormatPagesTest.envelope(example, 10, 0, 2, MADE_MILLIS);
    example.section("backup");
    assertEquals(9, example.number("last commit", 8));
    assertEquals(8, example.number("log from commit", 8));
    assertEquals(2, example.number("files", 4));
    example.section("file 0");
    assertEquals(1, file(example, SSTABLE, 1));
    part(example, 1, 0, b("abc"));
    example.section("file 1");
    assertEquals(1, file(example, "CATALOG", 0));
    part(example, 2, 1, b("again"));
    example.section("backup");
    assertEquals(1, example.number("history", 8));
    assertEquals(0, example.number("parent", 8));
    assertEquals(0, example.number("last shared commit", 8));
    assertEquals(0, example.number("differs since", 8));
    example.raw("no hashes", 32);
    example.raw("the store's history", HISTORY.length);
    example.raw("SHA-256", 32);
  }

  @Test
  void a_manifest_of_version_1_is_read_and_continued() throws IOException {
    MemoryFileSystem fs = new MemoryFileSystem();
    fs.replaceBytes(STORE.resolve(SSTABLE), b("abc"));
    backUp(fs, "first", 8);
    backUp(fs, "again", 9);
    List<BackupInfo> before = Varve.backups(fs, BACKUPS).list();
    fs.replaceBytes(MANIFEST, HexFormat.of().parseHex(VERSION_1.replace("\n", "")));
    assertEquals(before, Varve.backups(fs, BACKUPS).list());
    backUp(fs, "third", 10);
    assertEquals(1, Varve.backups(fs, BACKUPS).histories().size());
  }

  @Test
  void backups_are_as_their_page_says() throws IOException {
    MemoryFileSystem fs = new MemoryFileSystem();
    fs.replaceBytes(STORE.resolve(SSTABLE), b("abc"));
    backUp(fs, "first", 8);
    backUp(fs, "again", 9);
    byte[] manifest = fs.bytes(MANIFEST);
    FormatPagesTest.requireWritten("backup", "backup", manifest, BackupPageTest::walk);
    int end = manifest.length - 32;
    assertArrayEquals(
        sha256(Arrays.copyOf(manifest, end)), Arrays.copyOfRange(manifest, end, manifest.length));
    byte[] data = fs.bytes(BACKUPS.resolve("backup-0000000002-000001.data"));
    assertArrayEquals(b("again"), Arrays.copyOfRange(data, 64, data.length));
    int files = end - HISTORY.length - 64;
    assertArrayEquals(
        sha256(b("again")), Arrays.copyOfRange(manifest, files - 32, files), "the last part's");
  }

  @Test
  void the_example_is_read_as_the_page_says() {
    MemoryFileSystem fs = new MemoryFileSystem();
    fs.replaceBytes(MANIFEST, FormatPage.read("backup").bytes("backup"));
    assertEquals(
        List.of(new BackupInfo(2, Instant.ofEpochMilli(MADE_MILLIS), 9, 8, 2, 8, 5)),
        Varve.backups(fs, BACKUPS).list());
    FileInspection inspection = FileInspector.inspect(fs, MANIFEST, 100);
    assertEquals(List.of(), inspection.problems());
    assertEquals("9", inspection.properties().get("as of commit"));
    assertEquals("5 bytes in 1 parts, 1 of them new", inspection.items().getLast().detail());
  }
}
