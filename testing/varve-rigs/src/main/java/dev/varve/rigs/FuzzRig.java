package dev.varve.rigs;

import dev.varve.base.Clock;
import dev.varve.base.RandomSource;
import dev.varve.format.StoreFileName;
import dev.varve.fs.MemoryFileSystem;
import dev.varve.kv.CorruptionException;
import dev.varve.kv.Cursor;
import dev.varve.kv.FormatException;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import dev.varve.store.inspect.FileInspector;
import dev.varve.store.salvage.Salvager;
import dev.varve.store.state.StoreEnvironment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/// Changes files of a store where they are read as numbers, lengths and names, makes all of their
/// checksums right again, and has the store, the inspector and a salvage read them.
///
/// What is behind a right checksum is believed to be what a store wrote, so the answer may be
/// another one than before. But it must be an answer, or a typed error that names a file and a
/// place in it, in time and with little memory.
///
/// @threads one at a time; cases may run beside each other
final class FuzzRig implements AutoCloseable {
  /// Which attempts are made.
  ///
  /// @param attempts how many
  /// @param only the number of the one attempt to make, or -1
  record Sample(long attempts, long only) {}

  private static final Path SALVAGED = Path.of("/memory/salvaged");
  private static final int SALVAGE_EVERY = 8;
  private static final int ENOUGH = 20;

  private final RigCase rigCase;
  private final DamageRig.Reader reader;
  private final Sample sample;
  private final Findings findings;
  private final Watched watched;
  private final int enough;
  private final List<SealedFiles> stores = new ArrayList<>();

  /// @param reader opens the store: as it is, or with a planted bug
  /// @param timeoutMillis how long one attempt may take
  FuzzRig(
      RigCase rigCase,
      DamageRig.Reader reader,
      Sample sample,
      long timeoutMillis,
      Findings findings) {
    this.rigCase = rigCase;
    this.reader = reader;
    this.sample = sample;
    this.findings = findings;
    this.watched = new Watched(timeoutMillis);
    this.enough = reader == DamageRig.PLAIN ? ENOUGH : 1;
    DamageCorpus corpus = DamageCorpus.make(rigCase);
    stores.add(new SealedFiles(corpus.closed()));
    stores.add(new SealedFiles(corpus.crashed()));
  }

  @Override
  public void close() {
    watched.close();
  }

  /// Makes the attempts.
  void run() {
    if (sample.only >= 0) {
      attempt(sample.only);
      return;
    }
    for (long number = 0; number < sample.attempts; number++) {
      if (findings.violationCount() >= enough) {
        return;
      }
      attempt(number);
    }
  }

  private void attempt(long number) {
    Mutator mutator = new Mutator(rigCase.seed() * 1_000_003 + number);
    SealedFiles files = stores.get(mutator.choose(stores.size()));
    String name = choose(files, mutator);
    List<Seal> seals = files.seals(name);
    Seal seal = seals.get(mutator.choose(seals.size()));
    Seal.Span span = seal.covers().get(mutator.choose(seal.covers().size()));
    byte[] changed = files.sound().getOrDefault(name, new byte[0]).clone();
    mutator.mutate(changed, span.from(), span.to());
    Map<String, byte[]> all = files.with(name, changed);
    String kind = name.substring(name.lastIndexOf('.') + 1);
    findings.count("attempts", 1);
    findings.count("of " + kind, 1);
    Watched.@Nullable Problem problem = watched.run(new Attempt(all, name, number));
    if (problem != null) {
      findings.violation(
          new Violation(
              "fuzz",
              rigCase + " --attempt " + number,
              name + " changed behind its checksums: " + problem.what(),
              problem.cause()));
    }
  }

  /** A file with checksums: each kind as often as any other. */
  private static String choose(SealedFiles files, Mutator mutator) {
    Map<String, List<String>> byKind = new TreeMap<>();
    for (String name : files.sound().keySet()) {
      if (!files.seals(name).isEmpty()) {
        String kind = StoreFileName.parse(name).getClass().getSimpleName();
        byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(name);
      }
    }
    List<List<String>> kinds = List.copyOf(byKind.values());
    List<String> names = kinds.get(mutator.choose(kinds.size()));
    return names.get(mutator.choose(names.size()));
  }

  /** Something that reads the files, and may refuse them. */
  private interface Reading {
    void read();
  }

  /** One reading of all; answers what is wrong, or null. */
  private final class Attempt implements Callable<@Nullable String> {
    private final Map<String, byte[]> files;
    private final String name;
    private final long number;

    Attempt(Map<String, byte[]> files, String name, long number) {
      this.files = files;
      this.name = name;
      this.number = number;
    }

    @Override
    public @Nullable String call() {
      @Nullable String problem = refusal("opening", this::open);
      if (problem == null) {
        problem = refusal("inspecting", this::inspect);
      }
      if (problem == null && number % SALVAGE_EVERY == 0) {
        problem = refusal("salvaging", this::salvage);
      }
      return problem;
    }

    /** What is wrong with how a reading was refused, or null. */
    private @Nullable String refusal(String doing, Reading reading) {
      try {
        reading.read();
        return null;
      } catch (CorruptionException e) {
        findings.count(doing + " refused as damaged", 1);
        return e.file() == null || e.offset() < 0
            ? doing + ": the error names no place: " + e.getMessage()
            : null;
      } catch (FormatException e) {
        findings.count(doing + " refused as another version", 1);
        return null;
      } catch (VarveException e) {
        throw new IllegalStateException(doing + " was refused with another error", e);
      }
    }

    private void open() {
      MemoryFileSystem fs = DamageCorpus.fileSystem(files);
      RigStore store = reader.open(fs, rigCase);
      findings.count("opened", 1);
      try {
        readAll(store.store());
      } finally {
        var _ = reader.verify(store);
        store.close();
      }
      findings.count("read whole", 1);
    }

    private static void readAll(Store store) {
      for (Keyspace keyspace : store.keyspaces()) {
        try (Cursor cursor = keyspace.cursor()) {
          for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
            byte[] _ = keyspace.get(cursor.key());
          }
          if (keyspace.options().engine().isOrdered()) {
            for (boolean valid = cursor.seekToLast(); valid; valid = cursor.previous()) {
              byte[] _ = cursor.value();
            }
          }
        }
        byte[] _ = keyspace.get("no such key".getBytes(StandardCharsets.US_ASCII));
      }
    }

    private void inspect() {
      var _ =
          FileInspector.inspect(
              DamageCorpus.fileSystem(files), RigStore.DIRECTORY.resolve(name), 1000);
    }

    private void salvage() {
      StepBackground background = new StepBackground(number);
      background.runAtOnce(true);
      StoreEnvironment environment =
          new StoreEnvironment(
              DamageCorpus.fileSystem(files),
              Clock.SYSTEM,
              RandomSource.seeded(number),
              onFailure -> background,
              new TinyEngines(EngineTuning.tiny(), PlantedBug.NONE).engines(),
              false);
      var _ = Salvager.salvage(environment, RigStore.DIRECTORY, SALVAGED, ProgressListener.NONE);
      findings.count("salvaged", 1);
    }
  }
}
