package dev.varve.server.cluster;

import java.util.List;

/// A cluster's place in a pair of sites. Times are milliseconds since 1970, or 0 if unknown.
///
/// @param role `standalone`, `primary`, `standby`, `fenced`, `handing-over` or `taking-over`
/// @param epoch grows with each switchover and failover; the primary with the lower one is fenced
/// @param nodes this site's client addresses
/// @param otherRole the last known role of the other site, or empty
/// @param heardAt when the other site last answered
/// @param standby the progress of whichever site is the standby
/// @param divergedAt after a forced failover: the old primary's later writes may be missing
/// @param problem why replication is not advancing, or empty
public record SiteStatus(
    String role,
    long epoch,
    List<String> nodes,
    String otherRole,
    List<String> otherNodes,
    long heardAt,
    Standby standby,
    long divergedAt,
    String problem) {
  public static final SiteStatus STANDALONE =
      new SiteStatus("standalone", 0, List.of(), "", List.of(), 0, Standby.NONE, 0, "");

  /// How far a standby is.
  ///
  /// @param copying whether a full copy is in progress
  /// @param copiedBytes the uncompressed bytes of that copy so far
  /// @param asOf the standby has every write that was acknowledged before this time
  /// @param lagMillis the age of `asOf`, or -1 if that is unknown
  public record Standby(boolean copying, long copiedBytes, long asOf, long lagMillis) {
    public static final Standby NONE = new Standby(false, 0, 0, -1);

    /// Returns the progress with the lag as it is at a time.
    public Standby agedAt(long nowMillis) {
      long lag = asOf == 0 ? -1 : Math.max(0, nowMillis - asOf);
      return new Standby(copying, copiedBytes, asOf, lag);
    }
  }

  /// Returns whether the cluster has another site.
  public boolean paired() {
    return !otherNodes.isEmpty();
  }
}
