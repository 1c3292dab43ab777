package dev.varve.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.varve.compatibility.Script.Step;
import dev.varve.kv.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Writes the fixtures of a release with the Varve classes on the class path. The script `freeze`
/// runs it.
public final class Freeze {
  private Freeze() {}

  /// Writes some files into a release, and may use an empty scratch directory.
  private interface Part {
    void write(Release release, Path scratch) throws Exception;
  }

  /// Takes the fixture directory and a scratch directory. It skips the fixtures that exist, since
  /// each is frozen only once.
  public static void main(String[] arguments) throws Exception {
    Map<String, Part> parts = new LinkedHashMap<>();
    parts.put(KeyValueStores.FILE, KeyValueStores::write);
    parts.put(MovingStore.FILE, MovingStore::write);
    parts.put(ForkedStore.FILE, ForkedStore::write);
    parts.put(LostPositions.FILE, LostPositions::write);
    parts.put(LenientDefinitions.FILE, LenientDefinitions::write);
    parts.put(StagedStore.FILE, StagedStore::write);
    parts.put(Fleet.FILE, Fleet::write);
    parts.put(ArchivedStore.FILE, ArchivedStore::write);
    parts.put(ArchivedCluster.FILE, ArchivedCluster::write);
    parts.put(Followers.FILE, Followers::write);
    parts.put(Recording.FILE, Recording::write);
    parts.put(Script.RECORDED, Freeze::writeScripts);

    Path target = Path.of(arguments[0]);
    for (String name : parts.keySet()) {
      if (Files.notExists(target.resolve(name))) {
        Path scratch = Path.of(arguments[1], name);
        Release release = new Release(Files.createDirectories(scratch.resolve("release")));
        parts.get(name).write(release, scratch.resolve("data"));
        rejectMachinePaths(scratch);
        Release.copy(release.directory(), target);
      }
    }
  }

  private static void writeScripts(Release release, Path scratch) throws Exception {
    long start = System.currentTimeMillis();
    write(release, Writer.PLAIN, scratch, start);
    TransientForms.requireIn(scratch.resolve(Writer.PLAIN).resolve("killed"));
    record(release, scratch.resolve(Writer.PLAIN).resolve("closed"));
    write(release, Writer.ENCRYPTED, scratch, start);
    write(release, Writer.CLUSTER, scratch, start);
  }

  private static void write(Release release, String kind, Path scratch, long start)
      throws Exception {
    Path directory = scratch.resolve(kind);
    Writer.writeAndKill(kind, directory);
    Release.copy(directory.resolve("killed"), directory.resolve("closed"));
    Writer.recoverAndClose(kind, directory);
    release.pack(kind + Writer.ARCHIVE, directory);
    Files.write(release.file(Runner.PERIOD), List.of("" + start, "" + System.currentTimeMillis()));
  }

  /// Records what the release itself replies on the store that it wrote.
  private static void record(Release release, Path store) throws Exception {
    List<Script> scripts = Script.readAll(Writer.SCRIPTS, Writer.PLAIN);
    List<Script> recorded = new ArrayList<>();
    for (Script script : scripts) {
      Path file = release.file(Script.RECORDED).resolve(script.file().getFileName());
      recorded.add(new Script(file, new LinkedHashMap<>()));
    }
    for (String section : List.of(Script.READ, Script.CHANGE, Script.READ_AGAIN)) {
      Store opened = Standalone.builder(store, null).open();
      try (Standalone server = new Standalone(opened);
          Runner runner = new Runner(server, release)) {
        List<List<Step>> steps = runner.record(scripts, section);
        for (int i = 0; i < scripts.size(); i++) {
          recorded.get(i).sections().put(section, steps.get(i));
        }
      }
    }
    for (Script script : recorded) {
      script.write();
    }
  }

  private static void rejectMachinePaths(Path scratch) throws IOException {
    for (Path file : Release.filesBelow(scratch)) {
      String content = Files.readString(file, ISO_8859_1);
      for (Path path : List.of(scratch, Path.of(""))) {
        if (content.contains(path.toAbsolutePath().toString())) {
          throw new IllegalStateException(file + " contains the path " + path.toAbsolutePath());
        }
      }
    }
  }
}
