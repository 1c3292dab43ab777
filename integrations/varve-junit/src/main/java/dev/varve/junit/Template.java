package dev.varve.junit;

import static java.util.Objects.requireNonNull;

import dev.varve.Varve;
import dev.varve.kv.Store;
import dev.varve.sql.session.Database;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/// The database that tests start from. It is set up on first use, and a failure is not retried.
///
/// @threads safe
final class Template {
  private final @Nullable Path directory;
  private final List<VarveExtension.Setup> steps;

  private @Nullable Store onDisk;
  private @Nullable TestDatabase database;
  private @Nullable Throwable failure;

  Template(@Nullable Path directory, List<VarveExtension.Setup> steps) {

    this.directory = directory;
    this.steps = steps;
  }

  synchronized TestDatabase get() {
    if (database == null && failure == null) {
      try {
        onDisk = directory == null ? null : Varve.builder(directory).readOnly().open();
        database =
            new TestDatabase(
                Database.owning(onDisk == null ? Varve.inMemory() : onDisk.openClone()));
        database.execute("ALTER DATABASE varve SET varve.strict = on");
        for (VarveExtension.Setup step : steps) {
          step.run(database);
        }
        database.stopServer();
      } catch (Throwable e) {
        failure = e;
      }
    }
    if (failure != null || database == null) {
      throw new ExtensionConfigurationException(
          "the setup of the test database failed: " + failure, requireNonNull(failure));
    }
    return database;
  }

  synchronized void close() {
    try (Store _ = onDisk) {
      if (database != null) {
        database.close();
      }
    } finally {
      onDisk = null;
      database = null;
      failure = null;
    }
  }
}
