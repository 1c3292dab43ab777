package dev.varve.cli.query;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.command.VarveCommand;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.text.ByteText;
import dev.varve.cli.text.Escapes;
import dev.varve.kv.Bookmark;
import dev.varve.kv.Change;
import dev.varve.kv.ChangeFeed;
import dev.varve.kv.Commit;
import dev.varve.kv.FeedOptions;
import dev.varve.kv.HistoryGoneException;
import dev.varve.kv.KeyRange;
import dev.varve.kv.Store;
import dev.varve.kv.UsageException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// Shows what was committed, in order.
@Command(
    name = "changes",
    header = "Print committed changes in commit order.",
    description =
        "Print the changes that the log still holds, one per line: commit number, operation,"
            + " keyspace, key and value. With --consumer, the store saves the position and retains"
            + " later commits for the next call. See also: consumers.")
final class ChangesCommand implements Callable<Integer> {
  private final VarveCommand root;
  @Mixin private FormChoice choice = new FormChoice();

  @Option(
      names = {"-k", "--keyspace"},
      paramLabel = "KEYSPACE",
      description = "Only changes to this keyspace; may be repeated.")
  private List<String> keyspaces = new ArrayList<>();

  @Option(names = "--after", paramLabel = "COMMIT", description = "Start after this commit.")
  private @Nullable Long after;

  @Option(
      names = "--after-bookmark",
      paramLabel = "BOOKMARK",
      description =
          "Like --after, for a position that stays unambiguous in restored and copied stores.")
  private @Nullable String bookmark;

  @Option(names = "--bookmarks", description = "Print each commit's bookmark.")
  private boolean bookmarks;

  @Option(
      names = "--consumer",
      paramLabel = "NAME",
      description = "Resume from this consumer's position, and save the new one.")
  private @Nullable String consumer;

  @Option(names = "--limit", paramLabel = "N", description = "At most N commits.")
  private long limit = Long.MAX_VALUE;

  ChangesCommand(VarveCommand root) {
    this.root = root;
  }

  @Override
  public Integer call() {
    Console console = root.console();
    ByteText form = choice.form(console);
    if (form == ByteText.RAW) {
      throw new UsageException(
          "changes does not support --raw; use --hex or --base64 for binary data");
    }
    try (StoreAccess.Lease lease =
            consumer != null ? root.access().existing() : root.access().reading();
        ChangeFeed feed = open(lease.store())) {
      long shown = 0;
      for (Commit commit = shown < limit ? feed.poll() : null;
          commit != null && !console.isOutputGone();
          commit = shown < limit ? feed.poll() : null) {
        console.interruption().check();
        Bookmark mark = bookmarks ? lease.store().history().bookmark(commit.sequence()) : null;
        for (Change change : commit.changes()) {
          show(form, commit.sequence(), mark, change);
        }
        if (consumer != null) {
          console.flush();
          if (!console.isOutputGone()) {
            feed.acknowledge(commit.sequence());
          }
        }
        shown++;
      }
    }
    return ExitCode.DONE;
  }

  private ChangeFeed open(Store store) {
    if (bookmark != null && after != null) {
      throw new UsageException("give either --after or --after-bookmark");
    }
    FeedOptions options =
        (bookmark == null
                ? FeedOptions.after(after == null ? 0 : after)
                : FeedOptions.after(Bookmark.parse(bookmark)))
            .withKeyspaces(keyspaces.toArray(String[]::new));
    if (consumer != null) {
      options = options.withConsumer(consumer);
    }
    try {
      return store.changes(options);
    } catch (HistoryGoneException gone) {
      boolean known = store.feedConsumers().stream().anyMatch(each -> each.name().equals(consumer));
      if (after != null || bookmark != null || known) {
        throw gone;
      }
      root.console().note("the log starts after commit " + gone.keptAfter());
      // A new name may be that of a consumer of this store's original, so the store must check it.
      Bookmark start = consumer == null ? store.history().bookmark(gone.keptAfter()) : null;
      FeedOptions rest = new FeedOptions(gone.keptAfter(), consumer, options.keyspaces(), start);
      return store.changes(rest);
    }
  }

  private void show(ByteText form, long sequence, @Nullable Bookmark mark, Change change) {
    Console console = root.console();
    String what =
        switch (change) {
          case Change.Put _ -> "put";
          case Change.Delete _ -> "delete";
          case Change.DeleteRange _ -> "delete-range";
          case Change.Load _ -> "load";
          case Change.CreateKeyspace _ -> "create-keyspace";
          case Change.DropKeyspace _ -> "drop-keyspace";
        };
    if (console.isJson()) {
      JsonLine line =
          new JsonLine()
              .put("sequence", sequence)
              .put("change", what)
              .put("keyspace", change.keyspace());
      console.json(
          detail(mark == null ? line : line.put("bookmark", mark.toString()), form, change));
    } else {
      console.verbatim(
          (mark == null ? Long.toString(sequence) : mark.toString())
              + "\t"
              + what
              + "\t"
              + Escapes.printable(change.keyspace())
              + detail(form, change));
    }
  }

  private static String detail(ByteText form, Change change) {
    return switch (change) {
      case Change.Put put -> "\t" + form.line(put.key()) + "\t" + form.line(put.value());
      case Change.Delete delete -> "\t" + form.line(delete.key());
      case Change.DeleteRange delete ->
          "\t" + end(form, delete.range().from()) + ".." + end(form, delete.range().to());
      case Change.Load load -> "\t" + load.entries();
      case Change.CreateKeyspace made -> "\t" + made.options().engine();
      case Change.DropKeyspace _ -> "";
    };
  }

  private static String end(ByteText form, byte @Nullable [] key) {
    return key == null ? "" : form.line(key);
  }

  private static JsonLine detail(JsonLine line, ByteText form, Change change) {
    return switch (change) {
      case Change.Put put -> line.put("key", put.key(), form).put("value", put.value(), form);
      case Change.Delete delete -> line.put("key", delete.key(), form);
      case Change.DeleteRange delete -> range(line, form, delete.range());
      case Change.Load load -> line.put("entries", load.entries());
      case Change.CreateKeyspace made -> line.put("engine", made.options().engine().name());
      case Change.DropKeyspace _ -> line;
    };
  }

  private static JsonLine range(JsonLine line, ByteText form, KeyRange range) {
    byte[] from = range.from();
    byte[] to = range.to();
    JsonLine begun = from == null ? line : line.put("from", from, form);
    return to == null ? begun : begun.put("to", to, form);
  }
}
