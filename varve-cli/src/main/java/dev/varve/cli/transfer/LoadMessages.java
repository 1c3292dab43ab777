package dev.varve.cli.transfer;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.Meter;
import dev.varve.server.redis.client.RemoteFiles;
import dev.varve.server.sql.FileLoader;

/// Shows the notes and the progress of a load, whether it runs here or on a server.
final class LoadMessages implements FileLoader.Listener, RemoteFiles.Listener, AutoCloseable {
  final Meter meter;
  private final Console console;

  /// Whether a note has suggested an option that would load the rows differently.
  boolean suggestedOption;

  /// Whether an error was shown.
  boolean failed;

  LoadMessages(Console console) {
    this.console = console;
    meter = console.meter();
  }

  @Override
  public void note(String text) {
    suggestedOption |=
        text.contains(" --") && (text.startsWith("warning") || text.contains(" stays text "));
    meter.wipe();
    console.note(text);
  }

  @Override
  public void error(String text) {
    failed = true;
    meter.wipe();
    console.error(text);
  }

  @Override
  public void message(String text, boolean isError) {
    if (isError) {
      error(text);
    } else {
      note(text);
    }
  }

  @Override
  public void waiting() {
    console.interruption().check();
  }

  @Override
  public void progress(String task, String unit, long done, long total) {
    meter.step(task, unit, done, total);
  }

  @Override
  public void close() {
    meter.close();
  }
}
