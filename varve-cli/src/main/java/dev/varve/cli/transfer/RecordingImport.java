package dev.varve.cli.transfer;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.command.StoreAccess;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.cli.input.Inputs;
import dev.varve.cli.load.InputFile;
import dev.varve.cli.text.Amounts;
import dev.varve.mcap.BagDirectory;
import dev.varve.mcap.McapImport;
import dev.varve.mcap.RecordingFormat;
import dev.varve.server.sql.FileLoader.Listener;
import dev.varve.server.sql.FileLoader.Loaded;
import dev.varve.sql.session.Database;
import dev.varve.sql.session.Session;
import dev.varve.sql.session.ToolSession;
import dev.varve.sql.type.SqlException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;

/// The part of `import` that reads MCAP recordings and ROS bags.
final class RecordingImport {
  private RecordingImport() {}

  static boolean hasMcapName(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".mcap");
  }

  /// Returns the recording at this path, or those of a bag's directory or its `metadata.yaml`. The
  /// list of files is empty if there are none.
  static BagDirectory find(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      return BagDirectory.of(path);
    }
    if (path.endsWith(BagDirectory.METADATA) && Files.isRegularFile(path)) {
      return BagDirectory.of(path.toAbsolutePath().resolveSibling(""));
    }
    // A power loss can leave a recording empty.
    boolean byName =
        BagDirectory.hasRecordingName(path)
            && Files.isRegularFile(path)
            && (Files.size(path) == 0 || isCompressed(path));
    return new BagDirectory(
        byName || RecordingFormat.of(path) != null ? List.of(path) : List.of(), List.of());
  }

  private static boolean isCompressed(Path file) throws IOException {
    try (BufferedInputStream in = new BufferedInputStream(Inputs.open(file))) {
      return Inputs.isCompressed(in);
    }
  }

  /// Reports a file that is neither a recording nor compressed, and returns whether it did.
  static boolean skips(Path file, Console console) throws IOException {
    boolean other = !isCompressed(file) && RecordingFormat.of(file) == null;
    if (other) {
      console.error("skipped " + file + ": it is empty, or not an MCAP file or a ROS bag");
    }
    return other;
  }

  static int run(List<Path> files, boolean compact, StoreAccess access, Console console)
      throws IOException {
    boolean valid = true;
    try (StoreAccess.Lease lease = access.existingOrNew();
        Database database = Database.on(lease.store())) {
      for (Path file : files) {
        valid &= importFile(database, file, compact, console);
      }
    } catch (IOException | CancellationException | SqlException e) {
      console.note("the import is incomplete; repeat it to add the missing messages");
      throw e;
    }
    return valid ? ExitCode.DONE : ExitCode.DIFFERS;
  }

  /// Imports a recording as `load` does, here or on a server.
  static List<Loaded> load(Session session, InputFile input, boolean compact, Listener listener)
      throws IOException {
    McapImport.Report report =
        McapImport.runIn(
            session,
            input.path(),
            input.name(),
            compact,
            step -> {
              listener.progress(step.task(), step.unit(), step.done(), step.total());
              return true;
            });
    notes(report, "the recording", listener::note);
    report.problems().forEach(listener::error);
    long present = report.messages() - report.added();
    if (present > 0) {
      listener.note(Amounts.count(present, "message") + " already present");
    }
    return report.topics().stream().map(t -> new Loaded(t.table(), t.added(), 0, true)).toList();
  }

  private static boolean importFile(Database database, Path file, boolean compact, Console console)
      throws IOException {
    if (skips(file, console)) {
      return false;
    }
    McapImport.Report report;
    String name = String.valueOf(file.getFileName());
    try (LoadMessages unpacking = new LoadMessages(console);
        InputFile input = InputFile.open(file, name, InputFile.Choice.of(null), unpacking);
        Session session = ToolSession.open(database)) {
      report = McapImport.runIn(session, input.path(), name, compact, unpacking.meter);
    }
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("file", file.toString())
              .put("messages", report.messages())
              .put("added", report.added())
              .put(
                  "undecoded",
                  report.topics().stream().mapToLong(McapImport.Topic::undecoded).sum())
              .put("tables", report.topics().stream().map(McapImport.Topic::table).toList())
              .put("truncated", report.cutOff())
              .put("problems", report.problems()));
    } else {
      print(file, report, console);
    }
    report.problems().forEach(problem -> console.error(file + ": " + problem));
    return report.problems().isEmpty();
  }

  private static void print(Path file, McapImport.Report report, Console console) {
    Table table = new Table("", "llr").row("topic", "table", "messages");
    for (McapImport.Topic topic : report.topics()) {
      table.row(topic.name(), topic.table(), Amounts.count(topic.messages()));
    }
    console.table(table);
    long present = report.messages() - report.added();
    console.line(
        "imported "
            + Amounts.count(report.added(), "message")
            + " from "
            + file
            + (present == 0 ? "" : "; " + Amounts.count(present) + " already present"));
    notes(report, file.toString(), console::note);
  }

  private static void notes(McapImport.Report report, String file, Consumer<String> notes) {
    for (McapImport.Topic topic : report.topics()) {
      if (topic.undecoded() > 0) {
        notes.accept(
            topic.name()
                + ": kept "
                + Amounts.count(topic.undecoded(), "message")
                + " as bytes in the column raw: "
                + topic.reason());
      }
    }
    if (report.cutOff()) {
      notes.accept(
          file + " is cut off, as after a power loss; its complete messages were imported");
    }
  }
}
