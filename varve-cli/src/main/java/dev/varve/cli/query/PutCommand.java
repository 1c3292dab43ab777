package dev.varve.cli.query;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.KeyspaceChoice;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.text.ByteText;
import dev.varve.kv.Durability;
import dev.varve.kv.Limits;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import dev.varve.server.redis.client.RemoteStore;
import java.io.IOException;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// Sets the value of a key.
@Command(
    name = "put",
    header = "Set the value of a key.",
    description = "Creates the store and the keyspace if they are missing.")
final class PutCommand implements Callable<Integer> {
  private final VarveCommand root;
  @Mixin private KeyspaceChoice keyspace = new KeyspaceChoice();
  @Mixin private FormChoice choice = new FormChoice();
  @Mixin private KeyspaceChoice.Writing writing = new KeyspaceChoice.Writing();

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  private String key = "";

  @Parameters(index = "1", arity = "0..1", paramLabel = "VALUE", description = "The value.")
  private @Nullable String value;

  @Option(names = "--stdin", description = "Read the value from standard input as raw bytes.")
  private boolean stdin;

  PutCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() throws IOException {
    Console console = root.console();
    ByteText form = choice.form(root.console());
    writing.check();
    byte[] wanted = form.parse("the key", key);
    Limits.checkKey(wanted);
    byte[] content = value(form);
    Limits.checkValue(content);
    try (StoreAccess.Lease lease = root.access().existingOrNew()) {
      Durability durability = writing.durability(lease.store());
      if (root.server().isGiven()) {
        checkServer(lease.store(), durability);
      }
      writing.existingOrNew(lease.store(), keyspace.name()).put(wanted, content, durability);
      if (console.isJson()) {
        console.json(
            new JsonLine()
                .put("key", wanted, form)
                .put("valueBytes", content.length)
                .put("durability", durability.name().toLowerCase(Locale.ROOT))
                .put("sequence", lease.store().stats().visibleThrough()));
      }
    }
    return ExitCode.DONE;
  }

  /// Finds a server's objections before the keyspace is created, since a client cannot drop one.
  private void checkServer(Store store, Durability durability) {
    RemoteStore.requireDurability(store, durability);
    if (root.console().isJson()) {
      // The result needs the statistics, which the user may not be allowed to read.
      var _ = store.stats();
    }
  }

  private byte[] value(ByteText form) throws IOException {
    if (stdin == (value != null)) {
      throw new UsageException("give either a value or --stdin");
    }
    return value == null
        ? root.console().streams().in().readNBytes(Limits.VALUE_BYTES_MAX + 1)
        : form.parse("the value", value);
  }
}
