package dev.varve.cli;

import dev.varve.cli.command.ExitCode;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.cli.console.TemporaryDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Runs common commands on a temporary store while the JVM records its ahead-of-time cache.
final class StartupTraining {
  private static final List<String> COMMANDS =
      List.of(
          "put -k lsm a 1",
          "put -k btree --engine btree a 1",
          "put -k hash --engine hash a 1",
          "put -k rbtree --engine rbtree a 1",
          "compact",
          "put -k lsm b 2",
          "get -k lsm a",
          "get -k btree --json a",
          "get -k hash a",
          "scan -k lsm --prefix a",
          "count -k btree",
          "delete -k lsm b",
          "keyspaces",
          "stats",
          "help");

  private StartupTraining() {}

  static void main() throws IOException {
    try (TemporaryDirectory store = TemporaryDirectory.make("varve-training")) {
      for (String command : COMMANDS) {
        List<String> arguments = new ArrayList<>(List.of("-q", "-d", store.path().toString()));
        arguments.addAll(Shell.words(command));
        run(arguments, OutputStream.nullOutputStream());
      }
    }
    Main.main(new String[] {"version"});
  }

  /// Runs a command that must succeed.
  static void run(List<String> arguments, OutputStream out) throws IOException {
    run(arguments, out, Map.of());
  }

  static void run(List<String> arguments, OutputStream out, Map<String, String> environment)
      throws IOException {
    Streams streams =
        new Streams(
            InputStream.nullInputStream(),
            out,
            System.err,
            false,
            false,
            false,
            Streams.WIDTH,
            environment);
    if (Main.run(arguments, streams, new Interruption()) != ExitCode.DONE) {
      throw new IOException("varve " + String.join(" ", arguments) + " failed");
    }
  }
}
