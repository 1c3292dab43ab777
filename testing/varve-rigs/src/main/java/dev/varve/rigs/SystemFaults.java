package dev.varve.rigs;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Has calls of the operating system fail under processes that write: below `dev.varve.fs`, so that
/// nothing gets around it. `faults.c` beside this class does it.
///
/// Needs Linux and `gcc`.
///
/// @threads one at a time
final class SystemFaults implements Ending {
  private static final List<String> WAYS =
      List.of("eio", "enospc", "dead", "short", "kill", "slow");

  private static final int CALLS_MAX = 800;

  private final Path library;
  private final Path stores;

  private SystemFaults(Path library, Path stores) {
    this.library = library;
    this.stores = stores;
  }

  /// Compiles the faults. Answers null, and says why on standard output, where that is not
  /// possible.
  ///
  /// @param stores calls on files in there may fail
  static @Nullable SystemFaults in(Path directory, Path stores) throws IOException {
    Path source = directory.resolve("faults.c");
    try (InputStream in =
        Objects.requireNonNull(SystemFaults.class.getResourceAsStream("faults.c"))) {
      Files.write(source, in.readAllBytes());
    }
    Path library = directory.resolve("faults.so");
    @Nullable String failure =
        Commands.failure("gcc", "-shared", "-fPIC", "-O1", "-o", "" + library, "" + source, "-ldl");
    if (failure != null) {
      System.out.println("syscall: skipped, nothing can be compiled here: " + failure);
      return null;
    }
    return new SystemFaults(library, stores);
  }

  @Override
  public String rig() {
    return "syscall";
  }

  @Override
  public Map<String, String> environment(SplittableRandom random) {
    return Map.of(
        "LD_PRELOAD",
        "" + library,
        "VARVE_FAULT_PATH",
        "" + stores,
        "VARVE_FAULT_AT",
        "" + (1 + random.nextInt(1 + random.nextInt(CALLS_MAX))),
        "VARVE_FAULT_HOW",
        WAYS.get(random.nextInt(WAYS.size())));
  }

  @Override
  public boolean mayBeEarly() {
    return true;
  }
}
