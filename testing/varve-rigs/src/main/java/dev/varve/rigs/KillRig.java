package dev.varve.rigs;

import dev.varve.Varve;
import dev.varve.kv.Counter;
import dev.varve.kv.Cursor;
import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;

/// Kills, with SIGKILL and at a random moment, a process that writes to a store on a real
/// directory, and opens what it left: at every level each acknowledged commit must be there, whole,
/// no number of a counter may have been answered twice or be missing, and the next process goes on
/// with the same store under other options.
///
/// @threads one at a time
final class KillRig {
  private static final List<EngineKind> ENGINES = List.of(EngineKind.values());
  private static final int THREADS = Integer.getInteger("varve.kill.threads", 3);
  private static final int START_SECONDS_MAX = 60;

  private final Path directory;
  private final long seed;
  private final KillWriter.Bug bug;
  private final Hardship hardship;
  private final Ending ending;
  private final Findings findings;

  /** What the counter that all threads increment was last found to be, by store. */
  private final Map<Path, Long> counted = new HashMap<>();

  /// @param directory where the stores go, one for each engine
  KillRig(Path directory, long seed, KillWriter.Bug bug, Findings findings) {
    this(directory, seed, bug, Hardship.NONE, Ending.KILL, findings);
  }

  /// @param hardship what the processes run out of until they are killed
  /// @param ending how they come to their end
  KillRig(
      Path directory,
      long seed,
      KillWriter.Bug bug,
      Hardship hardship,
      Ending ending,
      Findings findings) {
    this.directory = directory;
    this.seed = seed;
    this.bug = bug;
    this.hardship = hardship;
    this.ending = ending;
    this.findings = findings;
  }

  /// Kills `rounds` processes.
  ///
  /// @throws IOException when a process cannot be started or read
  void run(int rounds) throws IOException {
    for (int round = 0; round < rounds && findings.violationCount() == 0; round++) {
      SplittableRandom random = new SplittableRandom(seed * 1_000_003 + round);
      EngineKind engine = ENGINES.get((round + hardship.firstEngine()) % ENGINES.size());
      Durability level = ending.level(random);
      List<String> options = options(random, engine, level);
      Map<String, String> environment = ending.environment(random);
      Path store = directory.resolve(engine.name().toLowerCase(Locale.ROOT));
      try {
        KillAnswers acknowledged =
            killed(store, options, environment, 20 + random.nextInt(hardship.killMillisMax()));
        findings.count("kills", 1);
        acknowledged.commits().values().forEach(n -> findings.count("commits known", n));
        if (hardship != Hardship.NONE) {
          findings.count("calls that failed", acknowledged.errors());
        }
        ending.restore();
        check(store, acknowledged, ending.keeps(level));
      } catch (PromiseBroken | VarveException e) {
        findings.violation(
            new Violation(
                hardship == Hardship.NONE ? ending.rig() : "exhaust",
                command(round),
                "in round "
                    + round
                    + " with "
                    + options
                    + (environment.isEmpty() ? "" : " and " + environment)
                    + " in "
                    + store
                    + ": "
                    + e.getMessage(),
                e instanceof PromiseBroken ? null : e));
      }
    }
  }

  private String command(int round) {
    return "--seed "
        + seed
        + " --rounds "
        + (round + 1)
        + (hardship == Hardship.NONE ? "" : " --of " + hardship.name().toLowerCase(Locale.ROOT));
  }

  private List<String> options(SplittableRandom random, EngineKind engine, Durability level) {
    return List.of(
        "default-engine=" + engine.name().toLowerCase(Locale.ROOT),
        "durability=" + level.name().toLowerCase(Locale.ROOT),
        "lanes=" + (1 + random.nextInt(3)),
        "segment=" + (8 << random.nextInt(8)) + "KiB",
        "checkpoint-after=" + (16 << random.nextInt(6)) + "KiB",
        hardship == Hardship.HEAP ? "memory=12MiB" : "memory=64MiB");
  }

  /** Starts a writer, kills it, and answers what it acknowledged. */
  private KillAnswers killed(
      Path store, List<String> options, Map<String, String> environment, int millis)
      throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command = new ArrayList<>(hardship.command(java));
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            KillWriter.class.getName(),
            store.toString(),
            Long.toString(seed),
            Integer.toString(THREADS),
            bug.name(),
            hardship.name()));
    command.addAll(options);
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectError(
                // Whose disk fails says so at length.
                ending == Ending.KILL
                    ? ProcessBuilder.Redirect.INHERIT
                    : ProcessBuilder.Redirect.DISCARD);
    builder.environment().putAll(environment);
    Process process = builder.start();
    Thread killer =
        Thread.ofPlatform()
            .daemon()
            .unstarted(() -> Commands.kill(process, millis, ending::strike));
    Thread late =
        Thread.ofPlatform()
            .daemon()
            .start(() -> Commands.kill(process, START_SECONDS_MAX * 1000, ending::strike));
    KillAnswers acknowledged;
    try (BufferedReader lines = process.inputReader(StandardCharsets.US_ASCII)) {
      acknowledged = read(lines.lines().iterator(), killer::start, findings);
    } finally {
      late.interrupt();
      var _ = process.destroyForcibly();
    }
    boolean failed = hasFailed(process);
    if (failed) {
      findings.count("stores that failed", 1);
    }
    // A store that lacks something may fail before its first answer.
    boolean mayBeEarly = ending.mayBeEarly() || (failed && hardship != Hardship.NONE);
    if (acknowledged.isEmpty() && !mayBeEarly) {
      throw new PromiseBroken(
          "the writer acknowledged nothing, and " + acknowledged.errors() + " calls failed");
    }
    return acknowledged;
  }

  /// Reads a writer's output until it ends.
  ///
  /// @param countdown starts once an answer counts, since a slow writer may print no other
  static KillAnswers read(Iterator<String> lines, Runnable countdown, Findings findings) {
    KillAnswers acknowledged = new KillAnswers();
    // The kill may have cut off the last line, so each waits for the next.
    for (String line = lines.hasNext() ? lines.next() : ""; lines.hasNext(); line = lines.next()) {
      boolean wasEmpty = acknowledged.isEmpty();
      if (!acknowledged.add(line)) {
        // A line that was printed in part, because there was nothing to print it with.
        findings.count("broken lines", 1);
      }
      if (wasEmpty && !acknowledged.isEmpty()) {
        countdown.run();
      }
    }
    return acknowledged;
  }

  private static boolean hasFailed(Process process) {
    try {
      return process.waitFor() == KillWriter.FAILED;
    } catch (InterruptedException e) {
      throw new IllegalStateException("a rig is not interrupted", e);
    }
  }

  private void check(Path path, KillAnswers acknowledged, boolean keepsAll) {
    try (Store store = Varve.open(path)) {
      Keyspace a = store.keyspace("a");
      Keyspace b = store.keyspace("b");
      TreeMap<String, byte[]> expectedA = new TreeMap<>();
      TreeMap<String, byte[]> expectedB = new TreeMap<>();
      for (int thread = 0; thread < THREADS; thread++) {
        KillWriter.Source source = new KillWriter.Source(seed, thread, KillWriter.Bug.NONE);
        byte[] counter = a.get(source.counterKey());
        long last = counter == null ? 0 : ByteBuffer.wrap(counter).getLong();
        long least = keepsAll ? acknowledged.commits().getOrDefault(thread, 0L) : 0;
        require(
            last >= least,
            "thread " + thread + ": commit " + least + " was acknowledged, the store has " + last);
        if (counter != null) {
          expectedA.put(text(source.counterKey()), counter);
        }
        expect(source, last, expectedA, expectedB);
      }
      long shared = a.counter(KillWriter.sharedKey()).get();
      if (shared > 0) {
        expectedA.put(text(KillWriter.sharedKey()), Counter.encode(shared));
      }
      checkCounter(path, acknowledged, shared, keepsAll);
      compare("a", a, expectedA);
      compare("b", b, expectedB);
      var report = store.verify(true, ProgressListener.NONE);
      require(report.isSound(), "verification found: " + report.problems());
      findings.count("entries compared", expectedA.size() + expectedB.size());
    }
  }

  /** Each number of the counter is answered once, and what was answered is there, not more. */
  private void checkCounter(Path path, KillAnswers answered, long found, boolean keepsAll) {
    long before = counted.getOrDefault(path, 0L);
    long last = Math.max(before, answered.numberMax());
    require(
        !answered.isAnyTwice(),
        "two increments of the counter of all were answered the same number");
    require(
        found >= (keepsAll ? last : before),
        "the counter of all: " + last + " was acknowledged, the store has " + found);
    // Of each thread one number may have been made and not printed, and one line may be cut off.
    // And who ran out of something may have made any number.
    boolean known =
        hardship == Hardship.NONE && (counted.containsKey(path) || answered.increments() > 0);
    require(
        !known || found <= last + THREADS + 1,
        "the counter of all: " + last + " was acknowledged last, the store has " + found);
    counted.put(path, found);
    findings.count("increments known", answered.increments());
  }

  /** What commits 1 to `last` of a thread lead to: for each key only the last one counts. */
  private static void expect(
      KillWriter.Source source,
      long last,
      Map<String, byte[]> expectedA,
      Map<String, byte[]> expectedB) {
    boolean[] seen = new boolean[KillWriter.KEYS];
    int left = seen.length;
    for (long n = last; n > 0 && left > 0; n--) {
      int key = source.random(n).nextInt(KillWriter.KEYS);
      if (!seen[key]) {
        seen[key] = true;
        left--;
        expectedA.put(text(source.key(key)), source.value(n));
        if (!source.deletes(n)) {
          expectedB.put(text(source.key(key)), source.value(n));
        }
      }
    }
  }

  private static void compare(String name, Keyspace keyspace, Map<String, byte[]> expected) {
    int count = 0;
    try (Cursor cursor = keyspace.cursor()) {
      for (boolean valid = cursor.seekToFirst(); valid; valid = cursor.next()) {
        byte[] wanted = expected.get(text(cursor.key()));
        require(
            Arrays.equals(wanted, cursor.value()),
            "keyspace " + name + ", '" + text(cursor.key()) + "': another value than expected");
        count++;
      }
    }
    require(
        count == expected.size(),
        "keyspace " + name + ": expected " + expected.size() + " entries, found " + count);
  }

  private static String text(byte[] bytes) {
    return new String(bytes, StandardCharsets.US_ASCII);
  }

  private static void require(boolean holds, String what) {
    if (!holds) {
      throw new PromiseBroken(what);
    }
  }
}
