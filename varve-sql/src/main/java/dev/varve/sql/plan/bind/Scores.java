package dev.varve.sql.plan.bind;

import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.ScanOrigin;
import dev.varve.sql.plan.Var;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;

/// The scores of one statement that use the statistics of a text index. They are checked when the
/// statement is bound, since a `MATCH` may yet turn out to be a condition, and its table may yet
/// get more policies.
final class Scores {
  /// @param tenant the index's tenant column, if it has one

  private record Score(Scalar call, Rel.Scan scan, List<Var> tenant, boolean readsTenant) {}

  private final Binder binder;
  private final List<Score> scores = new ArrayList<>(0);

  Scores(Binder binder) {
    this.binder = binder;
  }

  void add(Scalar call, ScanOrigin origin, List<Var> tenant) {
    boolean readsTenant = tenant.stream().allMatch(origin::canRead);
    scores.add(new Score(call, origin.scan(), tenant, readsTenant));
  }

  void remove(Scalar call) {
    scores.removeIf(score -> score.call == call);
  }

  /// Throws if a score cannot read its tenant, or depends on rows that a policy hides.
  void check() {
    for (Score score : scores) {
      if (!score.readsTenant) {
        throw new SqlException(
            SqlState.FEATURE_NOT_SUPPORTED,
            "the score of MATCH needs the tenant column %s; select it in the subquery or view too"
                .formatted(score.tenant.getFirst()));
      }
      binder.policies.requireWholeGroups(
          score.scan,
          score.tenant,
          "the score of MATCH",
          "create the index WITH (tenant = 'column'), and let the policies read only that column");
    }
  }
}
