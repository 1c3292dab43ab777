package dev.varve.compatibility;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.varve.KeyFile;
import dev.varve.Varve;
import dev.varve.kv.EncryptionKeyException;
import dev.varve.kv.ImportMode;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.RestorePoint;
import dev.varve.kv.Store;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Opens each release's stores of tables, Redis data and users, and expects that release's replies.
@ParameterizedClass
@MethodSource("releases")
final class StandaloneTest {
  @TempDir Path directory;
  @Parameter Release release;

  static List<Release> releases() throws IOException {
    return Release.with(Writer.PLAIN + Writer.ARCHIVE);
  }

  @ParameterizedTest
  @CsvSource({"plain, closed", "plain, killed", "encrypted, closed", "encrypted, killed"})
  void store_is_whole_and_takes_writes(String kind, String state) throws Exception {
    Path path = unpack(kind, state);
    Path key = key(kind);
    if (key != null) {
      assertThrows(EncryptionKeyException.class, () -> Varve.open(path));
    }
    Store store = Standalone.builder(path, key).mustExist().open();
    assertEquals(state.equals("closed"), store.recovery().clean());
    check(kind, store, Script.READ, Script.CHANGE);
    check(kind, Standalone.builder(path, key).mustExist().open(), Script.READ_AGAIN);
  }

  @ParameterizedTest
  @ValueSource(strings = {Writer.PLAIN, Writer.ENCRYPTED})
  void backup_restores(String kind) throws Exception {
    Path restored = directory.resolve("restored");
    Varve.restore(
        unpack(kind, "backups"), restored, new RestorePoint.Newest(), ProgressListener.NONE);
    check(kind, Standalone.builder(restored, key(kind)).mustExist().open(), Script.READ);
  }

  @ParameterizedTest
  @ValueSource(strings = {Writer.PLAIN, Writer.ENCRYPTED})
  void export_imports(String kind) throws Exception {
    Path export = unpack(kind, "export");
    Path key = key(kind);
    Store store = Varve.open(directory.resolve("imported"), Standalone.OPTIONS);
    try (InputStream file = Files.newInputStream(export);
        InputStream in = key == null ? file : Varve.decryptExport(file, export, KeyFile.at(key))) {
      store.importFrom(in, export, ImportMode.INTO_EMPTY, ProgressListener.NONE);
    }
    check(kind, store, Script.READ);
  }

  private Path unpack(String kind, String name) throws IOException {
    release.unpack(kind + Writer.ARCHIVE, directory);
    return directory.resolve(name);
  }

  private Path key(String kind) {
    return kind.equals(Writer.ENCRYPTED) ? directory.resolve(Writer.KEY_FILE) : null;
  }

  /// Verifies the store as it was opened, runs the sections, and closes the store.
  private void check(String kind, Store store, String... sections) throws Exception {
    List<Script> scripts = Script.readAll(release.file(Script.RECORDED), kind);
    List<String> problems = Standalone.verify(store);
    try (Standalone server = new Standalone(store);
        Runner runner = new Runner(server, release)) {
      assertEquals(List.of(), problems);
      for (String section : sections) {
        runner.check(scripts, section);
      }
    }
  }
}
