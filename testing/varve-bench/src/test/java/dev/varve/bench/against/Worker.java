package dev.varve.bench.against;

import dev.varve.Varve;
import dev.varve.kv.Store;
import java.nio.file.Path;

/// Runs one turn of a workload for each byte of its input, and then prints a line. After the last
/// turn of a round, that line is its [Usage].
public final class Worker {
  /// The turns of a round.
  static final int TURNS = 10;

  private Worker() {}

  /// Takes a [Workload]'s name and a new directory.
  public static void main(String[] arguments) {
    // A server's threads would keep the JVM alive.
    try {
      run(Workload.valueOf(arguments[0]), Path.of(arguments[1]));
      System.exit(0);
    } catch (Throwable e) {
      System.getLogger(Worker.class.getName()).log(System.Logger.Level.ERROR, "Failed", e);
      System.exit(1);
    }
  }

  private static void run(Workload workload, Path directory) throws Exception {
    Store store = Varve.open(directory, workload.options());
    Operations.Operation operation = workload.prepare(new Operations(store));
    int next = 0;
    while (System.in.read() >= 0) {
      for (int i = 0; i < workload.operations / TURNS; i++) {
        operation.run(next++);
      }
      if (next % workload.operations == 0) {
        // Each round pays for the data files of its own writes.
        store.flush();
        System.out.print(Usage.measure(store, workload.usesPort()).line());
      }
      System.out.println();
    }
  }
}
