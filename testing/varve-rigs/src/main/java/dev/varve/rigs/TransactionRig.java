package dev.varve.rigs;

import dev.varve.Varve;
import dev.varve.isolation.CycleCheck;
import dev.varve.isolation.ListAppend;
import dev.varve.isolation.Recorded;
import dev.varve.isolation.Recorded.Append;
import dev.varve.kv.Durability;
import dev.varve.kv.Isolation;
import dev.varve.kv.Keyspace;
import dev.varve.kv.ProgressListener;
import dev.varve.kv.Store;
import dev.varve.kv.VarveException;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;

/// Kills processes in the middle of transactions, of which the next one finds some prepared, and
/// judges all of them together: what a client saw, before a kill and after it, must be explained by
/// an order that the isolation allows; what was acknowledged is there, what was refused is not, and
/// of what nobody knows there is all or nothing.
///
/// @threads one at a time
final class TransactionRig {
  private static final int THREADS = 4;
  private static final int START_SECONDS_MAX = 60;

  /** How many numbers a process may have used without a line of it arriving. */
  private static final int UNKNOWN_MAX = 1000;

  private final Path directory;
  private final long seed;
  private final Isolation level;
  private final TransactionWriter.Planted planted;
  private final Findings findings;

  private final Map<Integer, Recorded> transactions = new HashMap<>();
  private final BufferedWriter history;
  private final long[] moved = new long[THREADS];
  private int greatest;

  /// @param directory where the store goes, and beside it what was told of each transaction, as
  ///   text
  /// @throws IOException when this text cannot be made
  TransactionRig(
      Path directory,
      long seed,
      Isolation level,
      TransactionWriter.Planted planted,
      Findings findings)
      throws IOException {
    this.history = Files.newBufferedWriter(Path.of(directory + ".txt"));
    this.directory = directory;
    this.seed = seed;
    this.level = level;
    this.planted = planted;
    this.findings = findings;
  }

  /// Kills processes until there are as many transactions and as many kills.
  ///
  /// @throws IOException when a process cannot be started or read
  void run(int least, int kills) throws IOException {
    int round = 0;
    try (history) {
      while (round < kills || transactions.size() < least) {
        killed(round++);
        findings.count("kills", 1);
      }
      check();
    } catch (PromiseBroken | VarveException e) {
      findings.violation(
          new Violation(
              "transactions",
              String.format(
                  Locale.ROOT,
                  "--seed %d --level %s --transactions %d --kills %d",
                  seed,
                  level.name().toLowerCase(Locale.ROOT),
                  least,
                  kills),
              "in round " + round + " in " + directory + ": " + e.getMessage(),
              e instanceof PromiseBroken ? null : e));
    }
    findings.count("transactions judged", transactions.size());
  }

  private List<String> command(int round, SplittableRandom random) {
    Durability[] levels = Durability.values();
    return List.of(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-Xmx512m",
        "-cp",
        System.getProperty("java.class.path"),
        TransactionWriter.class.getName(),
        directory.toString(),
        Long.toString(seed + round * 31L),
        Integer.toString(THREADS),
        level.name(),
        planted.lists().name(),
        Boolean.toString(planted.acknowledgesFirst()),
        Integer.toString(greatest + (round == 0 ? 0 : UNKNOWN_MAX)),
        "durability=" + levels[random.nextInt(levels.length)].name().toLowerCase(Locale.ROOT),
        "lanes=" + (1 + random.nextInt(3)),
        "segment=" + (64 << random.nextInt(5)) + "KiB",
        "checkpoint-after=" + (128 << random.nextInt(5)) + "KiB");
  }

  private void killed(int round) throws IOException {
    SplittableRandom random = new SplittableRandom(seed * 1_000_003 + round);
    Process process =
        new ProcessBuilder(command(round, random))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    int millis = 50 + random.nextInt(1000);
    Thread killer =
        Thread.ofPlatform().daemon().unstarted(() -> Commands.kill(process, millis, () -> {}));
    Thread late =
        Thread.ofPlatform()
            .daemon()
            .start(() -> Commands.kill(process, START_SECONDS_MAX * 1000, () -> {}));
    boolean begun = false;
    try (BufferedReader lines = process.inputReader(StandardCharsets.US_ASCII)) {
      String line = lines.readLine();
      for (String next = lines.readLine(); next != null; next = lines.readLine()) {
        // What follows the last line end was cut off by the kill.
        if (!begun && line.startsWith("tries ")) {
          begun = true;
          killer.start();
        }
        take(line);
        line = next;
      }
      if (line != null && line.startsWith("tries ") && TransactionText.isWhole(line)) {
        // It may have been committed since.
        take(line);
      }
    } finally {
      late.interrupt();
      var _ = process.destroyForcibly();
    }
    if (!begun) {
      throw new PromiseBroken("the process did not come to write");
    }
  }

  private void take(String line) throws IOException {
    history.write(line);
    history.newLine();
    int space = line.indexOf(' ');
    String rest = line.substring(space + 1);
    switch (line.substring(0, space)) {
      case "tries" -> add(TransactionText.parse(rest));
      case "ended" -> end(rest.split(" ", -1));
      case "moved" -> {
        String[] words = rest.split(" ", -1);
        int thread = Integer.parseInt(words[0]);
        moved[thread] = Math.max(moved[thread], Long.parseLong(words[1]));
        findings.count("transfers", 1);
      }
      case "found" -> {
        String[] words = rest.split(" ", -1);
        requireMoved(Integer.parseInt(words[0]), Long.parseLong(words[1]));
      }
      default -> throw new PromiseBroken(line);
    }
  }

  private void requireMoved(int thread, long found) {
    if (found < moved[thread]) {
      throw new PromiseBroken(
          "thread "
              + thread
              + ": transfer "
              + moved[thread]
              + " was acknowledged, the store has "
              + found);
    }
  }

  private void add(Recorded transaction) {
    transactions.put(transaction.number(), transaction);
    greatest = Math.max(greatest, Math.max(transaction.number(), (int) transaction.begin()));
    for (var action : transaction.actions()) {
      if (action instanceof Append append) {
        greatest = Math.max(greatest, append.value());
      }
    }
  }

  private void end(String[] words) {
    int number = Integer.parseInt(words[0]);
    long end = Long.parseLong(words[1]);
    boolean committed = Boolean.parseBoolean(words[2]);
    Recorded tried = transactions.get(number);
    // One that was refused before its end has told nothing.
    if (tried != null) {
      transactions.put(
          number,
          new Recorded(
              number, tried.begin(), end, committed || tried.committed(), tried.actions()));
    }
    if (end < Long.MAX_VALUE) {
      greatest = Math.max(greatest, (int) end);
    }
  }

  private void check() {
    try (Store store = Varve.openExisting(directory, ProgressListener.NONE)) {
      // A decision that a kill kept from its client; what was prepared is as if it were not there.
      store.preparedTransactions().forEach(old -> store.rollbackPrepared(old.id()));
      List<Keyspace> keyspaces = TransactionWriter.keyspaces(store);
      Map<Integer, List<Integer>> lists = ListAppend.lists(keyspaces, greatest);
      List<String> problems = CycleCheck.problems(decided(lists), lists, level);
      if (!problems.isEmpty()) {
        throw new PromiseBroken(problems.size() + " problems, the first: " + problems.getFirst());
      }
      Bank bank = new Bank(store, keyspaces, level);
      long total = bank.total();
      if (total != Bank.MONEY) {
        throw new PromiseBroken("the accounts have " + total);
      }
      for (int thread = 0; thread < THREADS; thread++) {
        requireMoved(thread, bank.moved(thread));
      }
      var report = store.verify(false, ProgressListener.NONE);
      if (!report.isSound()) {
        throw new PromiseBroken("verification found: " + report.problems());
      }
    }
  }

  /** Where nobody was told how a transaction ended, what is there of it tells. */
  private List<Recorded> decided(Map<Integer, List<Integer>> lists) {
    Set<Integer> there = new HashSet<>();
    lists.values().forEach(there::addAll);
    List<Recorded> all = new ArrayList<>();
    for (Recorded each : transactions.values()) {
      boolean known = each.end() < Long.MAX_VALUE || each.committed();
      boolean committed =
          known
              ? each.committed()
              : each.actions().stream()
                  .anyMatch(action -> action instanceof Append a && there.contains(a.value()));
      if (!known) {
        findings.count(committed ? "committed unheard" : "undone by a kill", 1);
      } else if (committed) {
        findings.count("committed", 1);
      }
      all.add(new Recorded(each.number(), each.begin(), each.end(), committed, each.actions()));
    }
    return all;
  }
}
