package dev.varve.cli.query;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.KeyspaceChoice;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Meter;
import dev.varve.cli.text.ByteText;
import dev.varve.cli.text.Escapes;
import dev.varve.kv.Cursor;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Keyspace;
import dev.varve.kv.KeyspaceView;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// Writes all entries in a form that can be loaded again.
@Command(
    name = "dump",
    header = "Print entries in a format that load can read.",
    description =
        "Print entries in the lossless kv format: key, tab, value, with unprintable bytes escaped"
            + " as \\t \\n"
            + " \\r"
            + " \\\\ or \\xHH. Read it with `load --format kv`. With --json, keys and values are"
            + " base64.")
final class DumpCommand implements Callable<Integer> {
  private static final int ENTRIES_BETWEEN_STEPS = 1024;

  private final VarveCommand root;
  @Mixin private KeyspaceChoice keyspace = new KeyspaceChoice();
  @Mixin private MomentChoice moment = new MomentChoice();
  @Mixin private RangeChoice range = new RangeChoice();

  DumpCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    try (StoreAccess.Lease lease = root.access().reading();
        Meter meter = console.meter()) {
      Keyspace existing = keyspace.existing(lease.store());
      KeyRange wanted = range.range(existing, ByteText.TEXT);
      KeyspaceView view = moment.view(lease.store(), existing);
      long total = wanted.isAll() ? view.count() : -1;
      long done = 0;
      try (Cursor cursor = view.cursor(wanted)) {
        boolean valid = cursor.seekToFirst();
        while (valid && !console.isOutputGone()) {
          if (console.isJson()) {
            console.json(
                new JsonLine()
                    .put("key", cursor.key(), ByteText.BASE64)
                    .put("value", cursor.value(), ByteText.BASE64));
          } else {
            console.verbatim(Escapes.escape(cursor.key()) + "\t" + Escapes.escape(cursor.value()));
          }
          if (++done % ENTRIES_BETWEEN_STEPS == 0) {
            meter.step("dump", "entries", done, total);
          }
          valid = cursor.next();
        }
      }
    }
    return ExitCode.DONE;
  }
}
