package dev.varve.cli.server;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.record.Recorder;
import dev.varve.cli.record.Subscription;
import dev.varve.cli.text.Amounts;
import dev.varve.kv.UsageException;
import dev.varve.sql.session.Database;
import dev.varve.sync.Sync;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// Records a broker's or a bridge's messages until it is stopped.
@Command(
    name = "record",
    header = "Record MQTT or ROS 2 messages in time series.",
    description =
        "Creates the store and its tables if they are missing. Runs until Ctrl-C or SIGTERM, and"
            + " reconnects. The password is read from VARVE_RECORD_PASSWORD. To query while"
            + " recording, see --record of 'varve serve'.")
final class RecordCommand implements Callable<Integer> {
  private static final long POLL_NANOS = 100_000_000;

  private final VarveCommand root;

  @Parameters(
      paramLabel = "URL",
      description =
          "mqtt://[USER@]HOST:PORT for a broker, or ws://HOST:PORT for a Foxglove bridge or"
              + " rosbridge. mqtts:// and wss:// use TLS.")
  private String url = "";

  @Mixin private RecordChoice choice = new RecordChoice();
  @Mixin private SyncChoice.Prefixed sync = new SyncChoice.Prefixed();

  RecordCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    if (root.directory() == null) {
      throw new UsageException("no store specified. Run: varve -d DIR record URL --topic PATTERN");
    }
    Console console = root.console();
    ServerOptions.useOneLineLogs();
    Subscription subscription = choice.subscription(url, console, "--");
    Sync.Builder toBase = sync.builder(console);
    Recorder recorder;
    try (StoreAccess.Lease lease = root.access().existingOrNew();
        Recorder open = new Recorder(lease.store(), root.directory(), subscription);
        Database tables = Database.on(lease.store());
        Sync sending = toBase == null ? null : toBase.open(tables)) {
      recorder = open;
      if (sending != null) {
        sending.start();
      }
      recorder.start();
      while (recorder.failure() == null && !console.interruption().isAsked()) {
        LockSupport.parkNanos(POLL_NANOS);
      }
    }
    print(recorder, console);
    if (hasFailed(recorder, console)) {
      return ExitCode.FAILED;
    }
    console.interruption().succeed();
    return ExitCode.DONE;
  }

  /// Reports the recorder's failure, if there is one.
  static boolean hasFailed(@Nullable Recorder recorder, Console console) {
    Throwable failure = recorder == null ? null : recorder.failure();
    if (failure != null) {
      console.error("the recording has ended: " + failure);
    }
    return failure != null;
  }

  static void print(Recorder recorder, Console console) {
    recorder.takeLosses().forEach(console::note);
    Recorder.Counts counts = recorder.counts();
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("stored", counts.stored())
              .put("undecoded", counts.undecoded())
              .put("dropped", counts.dropped()));
    } else {
      console.line(
          "messages: %s stored, %s not fully decoded, %s dropped"
              .formatted(
                  Amounts.count(counts.stored()),
                  Amounts.count(counts.undecoded()),
                  Amounts.count(counts.dropped())));
    }
    console.flush();
  }
}
