package dev.varve.lifetime;

import dev.varve.lifetime.load.Client;
import dev.varve.lifetime.load.Fleet;
import dev.varve.lifetime.load.Subscriber;
import dev.varve.lifetime.load.Traffic;
import dev.varve.lifetime.report.Chart;
import dev.varve.lifetime.report.Journal;
import dev.varve.lifetime.report.Measure;
import dev.varve.lifetime.report.Verdict;
import dev.varve.lifetime.site.Base;
import dev.varve.lifetime.site.Daemon;
import dev.varve.lifetime.site.Site;
import dev.varve.lifetime.site.Sql;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/// Runs the packaged product under traffic, while a seeded schedule maintains and breaks it.
public final class Lifetime {
  private final Plan plan;
  private final Site site;
  private final Journal journal;
  private final Base base;
  private final Fleet fleet;
  private final Subscriber subscriber;
  private final Traffic traffic;
  private final double start;
  private volatile boolean finished;

  private Lifetime(Plan plan, Site site, Base base, Fleet fleet) throws Exception {
    this.plan = plan;
    this.site = site;
    this.base = base;
    this.fleet = fleet;
    journal = site.journal;
    try (var _ = journal.fault("start")) {
      subscriber = new Subscriber(site, base);
      fleet.awaitFirstReadings();
      traffic = new Traffic(base, journal, plan.seed(), plan.bytesPerSecond());
      traffic.awaitProgress();
    }
    start = journal.now();
  }

  /// Takes the distribution's archive, an empty directory and the chart's file.
  public static void main(String[] arguments) throws Exception {
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() ->
                ProcessHandle.current().descendants().forEach(ProcessHandle::destroyForcibly)));
    List<String> findings =
        run(
            Plan.ofProperties(),
            Path.of(arguments[0]),
            Path.of(arguments[1]),
            Path.of(arguments[2]));
    System.out.printf("%n%d findings. The chart is %s.%n", findings.size(), arguments[2]);
    findings.forEach(System.out::println);
    System.exit(findings.isEmpty() ? 0 : 1);
  }

  /// Returns the findings.
  static List<String> run(Plan plan, Path archive, Path directory, Path chart) throws Exception {
    Journal journal = new Journal();
    journal.say(plan + " in " + directory + " at " + Instant.now());
    try (Site site =
            new Site(
                journal, directory.toAbsolutePath(), archive, plan.isLong() && !plan.cluster());
        Base base = openBase(plan, site);
        Fleet fleet = new Fleet(site, base)) {
      new Lifetime(plan, site, base, fleet).live();
    }
    Chart.write(journal, chart);
    return Verdict.conclude(journal);
  }

  private static Base openBase(Plan plan, Site site) throws Exception {
    Path parent = plan.volume() == null ? site.directory : plan.volume();
    List<Daemon> daemons =
        (plan.cluster() ? Stream.of("node1", "node2", "node3") : Stream.of("base"))
            .map(name ->
                new Daemon(
                    site,
                    parent.resolve(name),
                    Daemon.Role.MAIN,
                    "-Xmx" + plan.heap() + "m -Dvarve.maxOpenFiles=128 " + plan.jvmOptions()))
            .toList();
    Path store = Files.createDirectory(daemons.getFirst().store);
    try (ZipInputStream zip =
        new ZipInputStream(Lifetime.class.getResourceAsStream("/store-0.3.0.zip"))) {
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        Files.copy(zip, store.resolve(entry.getName()));
      }
    }
    Base base =
        new Base(
            site,
            daemons,
            plan.cluster(),
            "--backup-dir %s --set archive-interval=%ds --set backup-interval=%.0fs --set backup-keep=2"
                .formatted(
                    Base.BACKUPS, plan.cluster() ? 5 : 1, Math.max(100, plan.seconds() / 4)));
    base.open();
    if (plan.cluster()) {
      base.command("cluster rebalance --shards 3 --wait");
      try (Sql sql = base.sql()) {
        sql.run("ALTER TABLE documents DISTRIBUTE BY (id)");
      }
    }
    return base;
  }

  private void live() throws Exception {
    Thread watcher = spawn("the watcher", this::watch);
    Thread probe = spawn("the disk probe", this::probeDisk);
    Thread writeBack = spawn("the write-back", this::writeBackObjects);
    Thread faults = spawn("a fault", this::injectFaults);
    maintain();
    faults.join();
    traffic.stop();
    perform(
        new Maintenance.Task(
            "last audit",
            Set.of(),
            () -> {
              traffic.audit(base, traffic.acknowledged(), Duration.ZERO);
              auditFollowers();
              base.command(plan.cluster() ? "cluster verify" : "verify --deep");
            }));
    finished = true;
    watcher.join();
    probe.join();
    writeBack.join();
    journal.say(
        "the documents have %.1f times the heap"
            .formatted(traffic.documents.bytes() / (plan.heap() * 1048576.0)));
    if (plan.isLong()) {
      if (traffic.documents.bytes() < 0.95 * plan.seconds() * plan.bytesPerSecond()) {
        journal.find("the uploads fell behind their rate");
      }
      Verdict.judgeGrowth(journal, (int) timeAt(Plan.CALM_FROM), (int) timeAt(Plan.CALM_TO));
      if (!plan.cluster()) {
        Verdict.judgeWaits(journal);
      }
    }
  }

  private void auditFollowers() throws Exception {
    fleet.audit();
    subscriber.audit(traffic);
  }

  private Thread spawn(String name, Maintenance.Work work) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            work.run();
          } catch (Exception | AssertionError e) {
            journal.find(name + ": " + e);
          }
        });
  }

  private double timeAt(double share) {
    return start + share * plan.seconds();
  }

  private void sleepUntil(double time) throws InterruptedException {
    Thread.sleep((long) Math.max(0, (time - journal.now()) * 1e3));
  }

  /// Samples the resources, and has a single server log its threads while a request stalls.
  private void watch() throws Exception {
    double lastDump = 0;
    for (int tick = 0; !finished; tick++) {
      if (tick % 40 == 0) {
        site.sample();
        journal.sample(Measure.DISK, Verdict.DATA, traffic.documents.bytes() / 1e6);
      }
      // Three nodes leave little disk space for backups that are already pruned.
      if (plan.cluster() && tick % 1200 == 0) {
        site.vacuumObjects();
      }
      if (!plan.cluster() && journal.now() > lastDump + 5 && traffic.isStalling()) {
        lastDump = journal.now();
        base.nodes.getFirst().daemon().dumpThreads();
      }
      Thread.sleep(100);
    }
  }

  /// Times small synced writes, which tell a stall of the disk from one of the server.
  private void probeDisk() throws Exception {
    try (RandomAccessFile file =
        new RandomAccessFile(site.directory.resolve("probe").toFile(), "rwd")) {
      for (byte[] page = new byte[4096]; !finished; Thread.sleep(100)) {
        double began = journal.now();
        file.seek(0);
        file.write(page);
        double seconds = journal.now() - began;
        journal.sample(Measure.LATENCY, "disk", seconds * 1e3);
        if (seconds > 0.3) {
          journal.say("the disk took %.1f s for a sync".formatted(seconds));
        }
      }
    }
  }

  /// Object storage stands for another machine, but shares the disk. It leaves gigabytes unsynced,
  /// and writing those at once would delay the server's syncs by seconds.
  private void writeBackObjects() throws Exception {
    for (; !finished; Thread.sleep(100)) {
      site.syncObjects();
    }
  }

  /// Runs the tasks in rounds of random order. The first round is completed in any case.
  private void maintain() throws InterruptedException {
    Random order = new Random(plan.seed());
    List<Maintenance.Task> tasks =
        new ArrayList<>(
            new Maintenance(plan, site, base, traffic, new Random(order.nextLong())).tasks());
    tasks.add(new Maintenance.Task("audit of the followers", Set.of(), this::auditFollowers));
    for (int done = 0; done < tasks.size() || journal.now() < timeAt(1); done++) {
      if (done % tasks.size() == 0) {
        Collections.shuffle(tasks, order);
      }
      sleepUntil(journal.now() + order.nextDouble(Math.min(30, plan.minutes() / 2)));
      perform(tasks.get(done % tasks.size()));
    }
  }

  private void perform(Maintenance.Task task) throws InterruptedException {
    for (int retries = 0; ; ) {
      double began = journal.now();
      try (var _ = journal.maintenance(task.name(), task.related())) {
        task.work().run();
        return;
      } catch (AssertionError e) {
        journal.find(task.name() + ": " + e.getMessage());
        return;
      } catch (InterruptedException e) {
        throw e;
      } catch (Exception e) {
        if (!journal.excuses(task.name(), began)
            && !(plan.cluster() && Client.followsLeader(e) && retries++ < 3)) {
          journal.find(task.name() + ": " + e);
          return;
        }
        journal.say("interrupted by " + e.toString().strip());
      }
      while (journal.excuses(task.name(), journal.now())) {
        Thread.sleep(200);
      }
    }
  }

  /// Injects each kind of fault before the calm period and, in a long run, again and after it.
  private void injectFaults() throws Exception {
    Random random = new Random(~plan.seed());
    Faults faults = new Faults(plan, journal, base, traffic, random);
    List<Maintenance.Work> kinds =
        List.of(faults::kill, faults::fillDisk, () -> fleet.killDevice(random), subscriber::kill);
    inject(kinds, (int) Math.ceil(plan.minutes() / 20), 0.05, Plan.CALM_FROM, random);
    if (plan.isLong()) {
      inject(kinds, 1, Plan.CALM_TO, 0.98, random);
    }
  }

  private void inject(
      List<Maintenance.Work> kinds, int times, double from, double to, Random random)
      throws Exception {
    List<Maintenance.Work> all = new ArrayList<>();
    Collections.nCopies(times, kinds).forEach(all::addAll);
    Collections.shuffle(all, random);
    for (double share : random.doubles(all.size(), from, to).sorted().toArray()) {
      sleepUntil(timeAt(share));
      all.removeLast().run();
    }
  }
}
