package dev.varve.cli.cluster;

import dev.varve.cli.console.Console;
import dev.varve.cli.console.JsonLine;
import dev.varve.cli.console.Table;
import dev.varve.kv.ByteSize;
import dev.varve.server.cluster.SiteStatus;
import java.time.Instant;
import java.util.Locale;

/// Prints the results of the `site` commands.
record SiteReport(Console console) {
  void print(SiteStatus status) {
    SiteStatus.Standby standby = status.standby();
    if (console.isJson()) {
      console.json(
          new JsonLine()
              .put("role", status.role())
              .put("epoch", status.epoch())
              .put("nodes", status.nodes())
              .put("otherRole", status.otherRole())
              .put("otherNodes", status.otherNodes())
              .put("heardAt", status.heardAt())
              .put("copying", standby.copying())
              .put("copiedBytes", standby.copiedBytes())
              .put("asOf", standby.asOf())
              .put("lagMillis", standby.lagMillis())
              .put("divergedAt", status.divergedAt())
              .put("problem", status.problem()));
      return;
    }
    Table table = new Table("", "ll").row("this site", status.role());
    if (status.paired()) {
      String role = status.otherRole().isEmpty() ? "not heard from yet" : status.otherRole();
      table
          .row("other site", role + " (" + String.join(", ", status.otherNodes()) + ")")
          .row("epoch", "" + status.epoch());
    }
    if (standby.lagMillis() >= 0) {
      table.row("lag", seconds(standby.lagMillis()));
    }
    if (standby.copying()) {
      table.row("full copy", ByteSize.ofBytes(standby.copiedBytes()).rounded() + " so far");
    } else if (standby.lagMillis() < 0 && status.role().equals("standby")) {
      table.row("full copy", "in progress");
    }
    if (status.divergedAt() > 0) {
      table.row(
          "failover",
          "the new primary may lack writes that the old one acknowledged after "
              + Instant.ofEpochMilli(status.divergedAt()));
    }
    if (!status.problem().isEmpty()) {
      table.row("problem", status.problem());
    }
    console.table(table);
  }

  /// Explains what a forced failover to this site would lose.
  static String failoverRisk(SiteStatus status) {
    SiteStatus.Standby standby = status.standby();
    if (!status.paired()) {
      return "this cluster has no second site";
    }
    if (status.role().equals("primary")) {
      return "this site is the primary; run the failover on the other";
    }
    if (status.role().equals("standby") && standby.asOf() == 0) {
      return "this standby has no complete copy of the primary's data yet";
    }
    String loss =
        standby.asOf() == 0 || status.role().equals("handing-over")
            ? "all writes that the other site accepted as the primary"
            : "the writes that the primary acknowledged after %s (%s ago)"
                .formatted(Instant.ofEpochMilli(standby.asOf()), seconds(standby.lagMillis()));
    return "a failover may lose "
        + loss
        + "; to confirm, add --accept-data-loss"
        + (status.problem().isEmpty() && status.role().equals("standby")
            ? ". The primary is reachable, so 'varve site switchover' would lose nothing"
            : "");
  }

  private static String seconds(long millis) {
    return String.format(Locale.ROOT, "%.1f s", millis / 1e3);
  }
}
