package dev.varve.cli.server;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Database;
import dev.varve.sync.Sync;
import dev.varve.sync.SyncException;
import dev.varve.sync.TableCheck;
import dev.varve.sync.TableStatus;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Syncs a store's tables with a base.
@Command(
    name = "sync",
    header = "Sync tables between this device and a base.",
    description =
        "Runs until Ctrl-C or SIGTERM, and retries while the base is out of reach. The password is"
            + " read from VARVE_SYNC_PASSWORD or VARVE_PASSWORD. The store must not be in use; see"
            + " --sync-to of 'varve serve'.")
final class SyncCommand implements Callable<Integer> {
  private static final long POLL_NANOS = 20_000_000;
  private static final long PROGRESS_NANOS = 5_000_000_000L;

  private final VarveCommand root;

  @Mixin private SyncChoice choice = new SyncChoice();

  @Option(names = "--once", description = "Exit when each side has everything.")
  private boolean once;

  @Option(
      names = "--forget",
      description = "Stop noting the changes of the given tables, instead of sending them.")
  private boolean forget;

  @Option(
      names = "--check",
      description = "Send what is waiting, compare with the base, and exit with 1 if they differ.")
  private boolean check;

  @Option(
      names = "--repair",
      description = "With --check: transfer differing rows again, and delete extra rows.")
  private boolean repair;

  SyncCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    if (root.directory() == null) {
      throw new UsageException("sync needs the device's directory. Run: varve -d DIR sync");
    }
    if (repair && !check) {
      throw new UsageException("--repair needs --check");
    }
    if (forget) {
      return forget();
    }
    ServerOptions.useOneLineLogs();
    Sync.Builder builder = choice.builder(root.console());
    try (StoreAccess.Lease lease =
            choice.onlyReceives() && !check
                ? root.access().existingOrNew()
                : root.access().existing();
        Database database = Database.on(lease.store());
        Sync sync = builder.open(database)) {
      return check ? check(sync) : once ? once(sync) : follow(sync);
    }
  }

  private int forget() {
    if (choice.tables().isEmpty() || choice.hasBase() || once || check) {
      throw new UsageException("usage: sync --forget --table T...");
    }
    try (StoreAccess.Lease lease = root.access().existing();
        Database database = Database.on(lease.store())) {
      choice.tables().forEach(table -> Sync.forget(database, table));
    }
    return ExitCode.DONE;
  }

  private int follow(Sync sync) {
    sync.start();
    watch(sync, () -> false);
    print(sync.status());
    reportRejected(sync.status());
    root.console().interruption().succeed();
    return ExitCode.DONE;
  }

  private int once(Sync sync) {
    CompletableFuture<List<TableStatus>> done = await(sync, sync::once);
    print(sync.status());
    return result(done) == null ? ExitCode.FAILED : ExitCode.DONE;
  }

  private int check(Sync sync) {
    List<TableCheck> tables = result(await(sync, repair ? sync::repair : sync::check));
    if (tables != null && repair && tables.stream().anyMatch(TableCheck::differs)) {
      for (TableCheck each : tables) {
        if (each.differs()) {
          root.console()
              .note(
                  "%s had %s missing, %s changed and %s extra rows before the repair"
                      .formatted(
                          each.table(),
                          Amounts.count(each.missing()),
                          Amounts.count(each.changed()),
                          Amounts.count(each.extra())));
        }
      }
      tables = result(await(sync, sync::check));
    }
    if (tables == null) {
      return ExitCode.FAILED;
    }
    printChecks(tables);
    reportRejected(sync.status());
    return tables.stream().anyMatch(TableCheck::differs) ? ExitCode.DIFFERS : ExitCode.DONE;
  }

  /// Runs a task to its end, unless the user interrupts.
  private <T> CompletableFuture<T> await(Sync sync, Supplier<T> task) {
    CompletableFuture<T> done =
        CompletableFuture.supplyAsync(
            task, run -> Thread.ofPlatform().name("varve-sync").start(run));
    watch(sync, done::isDone);
    root.console().interruption().check();
    return done;
  }

  /// Returns null after reporting a failure of the sync.
  private <T> @Nullable T result(CompletableFuture<T> done) {
    try {
      return done.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof SyncException failure) {
        root.console().error(String.valueOf(failure.getMessage()));
        return null;
      }
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  private void reportRejected(List<TableStatus> tables) {
    for (TableStatus each : tables) {
      if (each.rejected() > 0 && each.incoming()) {
        root.console()
            .error(
                "the device has rejected %s rows of %s (%s)"
                    .formatted(Amounts.count(each.rejected()), each.table(), each.rejection()));
      } else if (each.rejected() > 0) {
        root.console()
            .error(
                "the base has rejected %s rows of %s (%s); see varve_sync.rejected there"
                    .formatted(Amounts.count(each.rejected()), each.table(), each.rejection()));
      }
    }
  }

  private void printChecks(List<TableCheck> tables) {
    Console console = root.console();
    Table text = new Table("", "lrrrr").row("table", "rows", "missing", "changed", "extra");
    for (TableCheck each : tables) {
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("table", each.table())
                .put("rows", each.rows())
                .put("missing", each.missing())
                .put("changed", each.changed())
                .put("extra", each.extra()));
      }
      text.row(
          each.table(),
          Amounts.count(each.rows()),
          Amounts.count(each.missing()),
          Amounts.count(each.changed()),
          Amounts.count(each.extra()));
    }
    if (!console.isJson()) {
      console.table(text);
    }
    console.flush();
  }

  /// Reports the progress when it has changed, until the condition holds or the user interrupts.
  private void watch(Sync sync, BooleanSupplier ended) {
    long next = System.nanoTime() + PROGRESS_NANOS;
    long shown = -1;
    while (!ended.getAsBoolean() && !root.console().interruption().isAsked()) {
      LockSupport.parkNanos(POLL_NANOS);
      if (System.nanoTime() - next > 0) {
        next = System.nanoTime() + PROGRESS_NANOS;
        List<TableStatus> tables = sync.status();
        long sent = tables.stream().mapToLong(TableStatus::sent).sum();
        if (sent != shown) {
          tables.forEach(table -> root.console().note(progress(table)));
        }
        shown = sent;
      }
    }
  }

  private static String progress(TableStatus table) {
    if (table.incoming()) {
      return "%s: %s received, lag %s"
          .formatted(table.table(), Amounts.count(table.sent()), Amounts.time(table.lag()));
    }
    return "%s: %s sent, %s pending, %s lost, lag %s"
        .formatted(
            table.table(),
            Amounts.count(table.sent()),
            Amounts.count(table.pending()),
            Amounts.count(table.lost()),
            Amounts.time(table.lag()));
  }

  private void print(List<TableStatus> tables) {
    List<TableStatus> received = tables.stream().filter(TableStatus::incoming).toList();
    if (received.size() < tables.size()) {
      printSent(tables.stream().filter(table -> !table.incoming()).toList());
    }
    if (!received.isEmpty()) {
      printReceived(received);
    }
  }

  private void printReceived(List<TableStatus> tables) {
    Console console = root.console();
    Table text = new Table("", "lrr").row("table", "received", "size");
    for (TableStatus each : tables) {
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("table", each.table())
                .put("received", each.sent())
                .put("bytes", each.bytes())
                .put("lagMillis", each.lag().toMillis())
                .put("problem", each.problem())
                .put("rejected", each.rejected()));
      }
      text.row(each.table(), Amounts.count(each.sent()), Amounts.bytes(each.bytes()));
    }
    if (!console.isJson()) {
      console.table(text);
    }
    console.flush();
  }

  private void printSent(List<TableStatus> tables) {
    Console console = root.console();
    Table text = new Table("", "lrrrr").row("table", "sent", "size", "pending", "lost");
    for (TableStatus each : tables) {
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("table", each.table())
                .put("sent", each.sent())
                .put("bytes", each.bytes())
                .put("pending", each.pending())
                .put("lost", each.lost())
                .put("lagMillis", each.lag().toMillis())
                .put("problem", each.problem())
                .put("rejected", each.rejected()));
      }
      text.row(
          each.table(),
          Amounts.count(each.sent()),
          Amounts.bytes(each.bytes()),
          Amounts.count(each.pending()),
          Amounts.count(each.lost()));
    }
    if (!console.isJson()) {
      console.table(text);
    }
    console.flush();
  }
}
