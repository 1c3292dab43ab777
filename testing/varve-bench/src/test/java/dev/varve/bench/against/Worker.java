package dev.varve.bench.against;

import dev.varve.Varve;
import dev.varve.kv.Store;
import java.nio.file.Path;

/// Runs a round of one workload for each byte of its input, and then prints its [Usage].
public final class Worker {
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
      for (int i = 0; i < workload.operations; i++) {
        operation.run(next++);
      }
      // Each round pays for the data files of its own writes.
      store.flush();
      System.out.println(Usage.measure(workload.usesPort()).line());
    }
  }
}
