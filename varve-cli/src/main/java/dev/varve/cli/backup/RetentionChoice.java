package dev.varve.cli.backup;

import dev.varve.kv.BackupRetention;
import dev.varve.kv.UsageException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that select the backups to keep.
public final class RetentionChoice {
  @Option(names = "--last", paramLabel = "N", description = "Keep the last N backups.")
  private @Nullable Integer last;

  @Option(
      names = "--newer-than",
      paramLabel = "AGE",
      description = "Keep backups newer than AGE, such as 12h or 30d.")
  private @Nullable String newerThan;

  boolean isGiven() {
    return last != null || newerThan != null;
  }

  public BackupRetention get() {
    if (!isGiven()) {
      throw new UsageException(
          "specify the backups to keep with --last N, --newer-than AGE, or both");
    }
    BackupRetention retention = BackupRetention.ofLast(last == null ? 1 : last);
    return newerThan == null ? retention : retention.withNewerThan(newerThan);
  }
}
