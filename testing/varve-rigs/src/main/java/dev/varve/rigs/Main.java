package dev.varve.rigs;

import dev.varve.kv.Durability;
import dev.varve.kv.EngineKind;
import dev.varve.kv.Isolation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// The command `varve-rigs`; `docs/internals/harnesses.md` has its manual. Exit code 0: no
/// violation, 1: some, 2: usage.
@Command(
    name = "varve-rigs",
    description = "Tries to break the promises of a Varve store.",
    mixinStandardHelpOptions = true,
    subcommands = {
      Main.Crash.class,
      Main.Faults.class,
      Main.Damage.class,
      Main.Fuzz.class,
      Main.Kill.class,
      Main.Transactions.class,
      Main.Power.class,
      Main.Syscall.class,
      Main.Exhaust.class,
      Main.Storm.class,
      Main.Soak.class,
      MetamorphicCommand.class,
      AllCommand.class
    })
final class Main {
  private Main() {}

  public static void main(String[] arguments) {
    System.exit(
        new CommandLine(new Main()).setCaseInsensitiveEnumValuesAllowed(true).execute(arguments));
  }

  /// Which cases.
  static final class Cases {
    @Option(names = "--engine", description = "array, rbtree, hash, btree or lsm; all by default")
    @Nullable EngineKind engine;

    @Option(names = "--level", description = "sync, group, periodic or none; all by default")
    @Nullable Durability level;

    @Option(names = "--lanes", description = "1 or 3; both by default")
    int lanes;

    @Option(names = "--seed", description = "of scripts, images and faults (${DEFAULT-VALUE})")
    long seed = 1;

    @Option(names = "--steps", description = "of the script (${DEFAULT-VALUE})")
    int steps = 300;

    @Option(names = "--full", description = "everything instead of a sample")
    boolean full;

    @Option(names = "--stride", description = "every how manieth is looked at")
    int stride;

    @Option(names = "--encrypted", description = "encrypts the stores; not for fuzz")
    boolean encrypted;

    List<RigCase> cases() {
      return RigCase.all(seed, steps).stream()
          .filter(one -> engine == null || one.engine() == engine)
          .filter(one -> level == null || one.level() == level)
          .filter(one -> lanes == 0 || one.lanes() == lanes)
          .map(one -> one.withEncryption(encrypted))
          .toList();
    }

    int strideOr(int sampled) {
      return full ? 1 : stride > 0 ? stride : sampled;
    }

    /** Runs cases beside each other and prints what came of each. */
    int run(String rig, List<RigCase> cases, BiConsumer<RigCase, Findings> explore) {
      System.out.println(rig + ": seed " + seed + ", " + cases.size() + " cases");
      long begin = System.nanoTime();
      Findings all = new Findings();
      try (ExecutorService workers =
          Executors.newFixedThreadPool(Runtime.getRuntime().availableProcessors())) {
        for (RigCase one : cases) {
          workers.execute(
              () -> {
                Findings findings = new Findings();
                explore.accept(one, findings);
                System.out.println(one + ": " + findings);
                all.add(findings);
              });
        }
      }
      all.print(rig, System.out);
      long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin);
      System.out.println(rig + ": " + seconds + " s");
      return all.violationCount() == 0 ? 0 : 1;
    }
  }

  /// The crash explorer.
  @Command(name = "crash", description = "Cuts a script after every operation on files.")
  static final class Crash implements Callable<Integer> {
    private static final int STRIDE = 97;

    @Mixin private Cases cases = new Cases();

    @Option(names = "--image", description = "the one image to look at")
    private long image = -1;

    @Override
    public Integer call() {
      CrashRig.Sample sample = new CrashRig.Sample(cases.strideOr(STRIDE), 20, image);
      return cases.run(
          "crash",
          cases.cases(),
          (one, findings) -> CrashRig.explore(one, CrashRig.Planted.NOTHING, sample, findings));
    }
  }

  /// The error rig.
  @Command(name = "error", description = "Has every operation on files fail, in every way.")
  static final class Faults implements Callable<Integer> {
    private static final int STRIDE = 53;

    @Mixin private Cases cases = new Cases();

    @Option(names = "--run", description = "the one run to make")
    private long only = -1;

    @Override
    public Integer call() {
      ErrorRig.Sample sample = new ErrorRig.Sample(cases.strideOr(STRIDE), only);
      return cases.run(
          "error",
          cases.cases(),
          (one, findings) -> ErrorRig.explore(one, CrashRig.Planted.NOTHING, sample, findings));
    }
  }

  /// The damage sweep.
  @Command(name = "damage", description = "Damages every file of a store, in every way.")
  static final class Damage implements Callable<Integer> {
    private static final int STRIDE = 997;
    private static final long TIMEOUT_MILLIS = 30_000;

    @Mixin private Cases cases = new Cases();

    @Option(names = "--damage", description = "the one damage to do")
    private long only = -1;

    @Override
    public Integer call() {
      DamageRig.Sample sample = new DamageRig.Sample(cases.strideOr(STRIDE), only);
      return cases.run(
          "damage",
          cases.cases().stream().filter(one -> one.level() == Durability.SYNC).toList(),
          (one, findings) -> {
            try (DamageRig rig =
                new DamageRig(one, DamageRig.PLAIN, sample, TIMEOUT_MILLIS, findings)) {
              rig.sweep();
            }
          });
    }
  }

  /// The fuzzer of files.
  @Command(name = "fuzz", description = "Changes files behind their checksums, in every way.")
  static final class Fuzz implements Callable<Integer> {
    private static final long TIMEOUT_MILLIS = 5_000;

    /** A decoder alone is so much faster than a store. */
    private static final int DECODER_FACTOR = 50;

    @Mixin private Cases cases = new Cases();

    @Option(names = "--attempts", description = "for each case (${DEFAULT-VALUE})")
    private long attempts = 10_000;

    @Option(names = "--attempt", description = "the one attempt to make")
    private long only = -1;

    @Option(names = "--decoder", description = "the one decoder to look at, instead of files")
    private @Nullable String decoder;

    @Override
    public Integer call() {
      if (cases.encrypted) {
        System.err.println("fuzz cannot repair authentication tags; use damage --encrypted");
        return 2;
      }
      if (decoder != null && only >= 0) {
        DecoderFuzz.targets().stream()
            .filter(target -> target.name().equals(decoder))
            .forEach(target -> DecoderFuzz.once(target, cases.seed, only));
        return 0;
      }
      int code = decoders();
      return decoder == null ? Math.max(code, files()) : code;
    }

    private int decoders() {
      Findings findings = new Findings();
      for (DecoderFuzz.Target target : DecoderFuzz.targets()) {
        if (decoder == null ? only < 0 : target.name().equals(decoder)) {
          DecoderFuzz.run(target, cases.seed, DECODER_FACTOR * attempts, findings);
        }
      }
      findings.print("fuzz of decoders", System.out);
      return findings.violationCount() == 0 ? 0 : 1;
    }

    private int files() {
      FuzzRig.Sample sample = new FuzzRig.Sample(attempts, only);
      return cases.run(
          "fuzz",
          cases.cases().stream().filter(one -> one.level() == Durability.SYNC).toList(),
          (one, findings) -> {
            try (FuzzRig rig =
                new FuzzRig(one, DamageRig.PLAIN, sample, TIMEOUT_MILLIS, findings)) {
              rig.run();
            }
          });
    }
  }

  /// The kill rig.
  @Command(name = "kill", description = "Kills processes that write to a real directory.")
  static final class Kill implements Callable<Integer> {
    @Option(names = "--seed", description = "of options, commits and moments (${DEFAULT-VALUE})")
    private long seed = 1;

    @Option(names = "--rounds", description = "how many kills (${DEFAULT-VALUE})")
    private int rounds = 30;

    @Option(names = "--directory", description = "where the stores go; a temporary one by default")
    private @Nullable Path directory;

    @Override
    public Integer call() throws IOException {
      Path stores = directory == null ? Files.createTempDirectory("varve-rigs") : directory;
      System.out.println("kill: seed " + seed + ", stores in " + stores);
      Findings findings = new Findings();
      new KillRig(stores, seed, KillWriter.Bug.NONE, findings).run(rounds);
      findings.print("kill", System.out);
      return findings.violationCount() == 0 ? 0 : 1;
    }
  }

  /// The transaction rig.
  @Command(
      name = "transactions",
      description = "Kills processes in the middle of transactions, and judges what these saw.")
  static final class Transactions implements Callable<Integer> {
    private static final List<Isolation> LEVELS =
        List.of(Isolation.READ_COMMITTED, Isolation.SNAPSHOT, Isolation.SERIALIZABLE);

    @Option(names = "--seed", description = "of transactions and moments (${DEFAULT-VALUE})")
    private long seed = 1;

    @Option(
        names = "--level",
        description = "read_committed, snapshot or serializable; all by default")
    private @Nullable Isolation level;

    @Option(names = "--transactions", description = "at each level, at least (${DEFAULT-VALUE})")
    private int transactions = 20_000;

    @Option(names = "--kills", description = "at each level, at least (${DEFAULT-VALUE})")
    private int kills = 10;

    @Override
    public Integer call() throws IOException {
      Path stores = Files.createTempDirectory("varve-transactions");
      System.out.println("transactions: seed " + seed + ", stores in " + stores);
      Findings all = new Findings();
      for (Isolation each : LEVELS) {
        if (level == null || each == level) {
          Findings findings = new Findings();
          new TransactionRig(
                  stores.resolve(each.name()),
                  seed,
                  each,
                  TransactionWriter.Planted.NOTHING,
                  findings)
              .run(transactions, kills);
          System.out.println(each + ": " + findings);
          all.add(findings);
        }
      }
      all.print("transactions", System.out);
      return all.violationCount() == 0 ? 0 : 1;
    }
  }

  /// Power cuts on a real file system.
  @Command(name = "power", description = "Cuts the power of a disk that a process writes to.")
  static final class Power implements Callable<Integer> {
    @Option(names = "--seed", description = "of options, commits and moments (${DEFAULT-VALUE})")
    private long seed = 1;

    @Option(names = "--rounds", description = "how many cuts (${DEFAULT-VALUE})")
    private int rounds = 30;

    @Override
    public Integer call() throws IOException {
      System.out.println("power: seed " + seed);
      Findings findings = new Findings();
      try (PowerCut cut = PowerCut.on(Files.createTempDirectory("varve-power"))) {
        if (cut != null) {
          new KillRig(cut.directory(), seed, KillWriter.Bug.NONE, Hardship.NONE, cut, findings)
              .run(rounds);
          findings.print("power", System.out);
        }
      }
      return findings.violationCount() == 0 ? 0 : 1;
    }
  }

  /// Faults of the operating system.
  @Command(name = "syscall", description = "Has calls of the system fail under a process.")
  static final class Syscall implements Callable<Integer> {
    @Option(names = "--seed", description = "of options, commits and faults (${DEFAULT-VALUE})")
    private long seed = 1;

    @Option(names = "--rounds", description = "how many faults (${DEFAULT-VALUE})")
    private int rounds = 50;

    @Override
    public Integer call() throws IOException {
      Path directory = Files.createTempDirectory("varve-syscall");
      Path stores = Files.createDirectory(directory.resolve("stores"));
      System.out.println("syscall: seed " + seed + ", stores in " + stores);
      Findings findings = new Findings();
      SystemFaults faults = SystemFaults.in(directory, stores);
      if (faults != null) {
        new KillRig(stores, seed, KillWriter.Bug.NONE, Hardship.NONE, faults, findings).run(rounds);
        findings.print("syscall", System.out);
      }
      return findings.violationCount() == 0 ? 0 : 1;
    }
  }

  /// The exhaustion rig.
  @Command(
      name = "exhaust",
      description = "Has processes that write run out of memory, descriptors, stacks.")
  static final class Exhaust implements Callable<Integer> {
    @Option(names = "--seed", description = "of options, commits and moments (${DEFAULT-VALUE})")
    private long seed = 1;

    @Option(names = "--rounds", description = "how many processes of each (${DEFAULT-VALUE})")
    private int rounds = 10;

    @Option(names = "--of", description = "heap, direct, descriptors or stack; all by default")
    private @Nullable Hardship only;

    @Override
    public Integer call() throws IOException {
      Path stores = Files.createTempDirectory("varve-exhaust");
      System.out.println("exhaust: seed " + seed + ", stores in " + stores);
      long violations = 0;
      for (Hardship hardship : Hardship.values()) {
        if (only == null ? hardship != Hardship.NONE : hardship == only) {
          Findings findings = new Findings();
          Path own = stores.resolve(hardship.name());
          new KillRig(own, seed, KillWriter.Bug.NONE, hardship, Ending.KILL, findings).run(rounds);
          findings.print("exhaust " + hardship, System.out);
          violations += findings.violationCount();
        }
      }
      return violations == 0 ? 0 : 1;
    }
  }

  /// The storm rig.
  @Command(
      name = "storm",
      description = "Interrupts threads in calls of a store, and closes it under them.")
  static final class Storm implements Callable<Integer> {
    @Option(names = "--seed", description = "of options, calls and moments (${DEFAULT-VALUE})")
    private long seed = 1;

    @Option(names = "--rounds", description = "how many storms (${DEFAULT-VALUE})")
    private int rounds = 100;

    @Option(names = "--threads", description = "platform and virtual, each (${DEFAULT-VALUE})")
    private int threads = 16;

    @Override
    public Integer call() throws IOException {
      Path stores = Files.createTempDirectory("varve-storm");
      System.out.println("storm: seed " + seed + ", stores in " + stores);
      Findings findings = new Findings();
      new StormRig(stores, seed, threads, StormRig.Bug.NONE, findings).run(rounds);
      findings.print("storm", System.out);
      return findings.violationCount() == 0 ? 0 : 1;
    }
  }

  /// The soak.
  @Command(name = "soak", description = "Kills a process that loads a large LSM, again and again.")
  static final class Soak implements Callable<Integer> {
    @Option(names = "--seed", description = "of entries, options and moments (${DEFAULT-VALUE})")
    private long seed = 1;

    @Option(names = "--entries", description = "how many there are (${DEFAULT-VALUE})")
    private long entries = 1_000_000;

    @Option(names = "--seconds", description = "how long it goes on (${DEFAULT-VALUE})")
    private long seconds = 60;

    @Option(names = "--threads", description = "how many write (${DEFAULT-VALUE})")
    private int threads = 2;

    @Option(names = "--kill-seconds", description = "a process's longest life (${DEFAULT-VALUE})")
    private int killSeconds = 6;

    @Option(names = "--memory", description = "of the store (${DEFAULT-VALUE})")
    private String memory = "256MiB";

    @Option(names = "--memtable", description = "in KiB (${DEFAULT-VALUE})")
    private long memtable = 4096;

    @Option(names = "--directory", description = "where the store goes; a temporary one by default")
    private @Nullable Path directory;

    @Override
    public Integer call() throws IOException {
      Path store = directory == null ? Files.createTempDirectory("varve-soak") : directory;
      System.out.println("soak: seed " + seed + ", store in " + store);
      Findings findings = new Findings();
      SoakRig.Plan plan =
          new SoakRig.Plan(entries, seconds, threads, killSeconds, memory, memtable);
      new SoakRig(store, seed, plan, findings).run();
      findings.print("soak", System.out);
      return findings.violationCount() == 0 ? 0 : 1;
    }
  }
}
