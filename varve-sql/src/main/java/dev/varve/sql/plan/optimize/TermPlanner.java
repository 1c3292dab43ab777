package dev.varve.sql.plan.optimize;

import dev.varve.sql.catalog.Index;
import dev.varve.sql.plan.Access;
import dev.varve.sql.plan.Op;
import dev.varve.sql.plan.Rel;
import dev.varve.sql.plan.Scalar;
import dev.varve.sql.plan.Scalars;
import dev.varve.sql.table.InvertedSearch;
import dev.varve.sql.term.TermClasses;
import dev.varve.sql.type.CharType;
import dev.varve.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds the conditions that an inverted index serves.
final class TermPlanner {
  /// The operator that means the same for swapped operands.
  private static final Map<String, String> COMMUTED =
      Map.of(
          "=", "=", "&&", "&&", "@@", "@@", "%", "%", "@>", "<@", "<@", "@>", "<%", "%>", "%>",
          "<%", "<<%", "%>>", "%>>", "<<%");

  private static final Scalar BACKSLASH = new Scalar.Constant("\\", SqlType.TEXT);

  private final Rel.Scan scan;
  private final Index index;
  private final List<? extends Scalar> key;
  private final List<InvertedSearch.Probe> probes = new ArrayList<>();
  private final List<Scalar> operands = new ArrayList<>();

  /// @param key the column or expression of each part of the index
  TermPlanner(Rel.Scan scan, Index index, List<? extends Scalar> key) {
    this.scan = scan;
    this.index = index;
    this.key = key;
  }

  /// Returns null if the index serves no condition.
  Access.@Nullable Terms access(List<Scalar> conditions) {
    for (Scalar condition : conditions) {
      if (condition instanceof Scalar.Call call && call.args().size() == 2) {
        List<SqlType> types = call.function().parameterTypes();
        addEitherWay(call.name(), call, types.get(0), types.get(1));
      } else if (condition.is(Op.EQ)) {
        addEitherWay("=", condition, condition.arg(0).type(), condition.arg(1).type());
      } else if ((condition.is(Op.LIKE) || condition.is(Op.ILIKE))
          && condition.arg(2).equals(BACKSLASH)) {
        add(condition.is(Op.LIKE) ? "~~" : "~~*", condition.arg(0), condition.arg(1), SqlType.TEXT);
      }
    }
    return probes.isEmpty() ? null : new Access.Terms(index, probes, operands);
  }

  private void addEitherWay(String operator, Scalar condition, SqlType left, SqlType right) {
    add(operator, condition.arg(0), condition.arg(1), right);
    String commuted = COMMUTED.get(operator);
    if (commuted != null) {
      add(commuted, condition.arg(1), condition.arg(0), left);
    }
  }

  private void add(String operator, Scalar value, Scalar operand, SqlType operandType) {
    for (int part = 0; part < key.size(); part++) {
      if (bare(key.get(part)).equals(bare(value))
          && Restriction.isKnown(operand, scan.columns())
          && TermClasses.of(scan.table(), index, part)
              .supports(operator, key.get(part).type(), operandType)) {
        probes.add(new InvertedSearch.Probe(part, operator));
        operands.add(Scalars.cast(operand, operandType));
      }
    }
  }

  /// Removes a cast that leaves every character of a string, or of an array's strings, as it is.
  private static Scalar bare(Scalar value) {
    if (!value.is(Op.CAST) || value.type().precision() != 0) {
      return value;
    }
    SqlType from = value.arg(0).type();
    SqlType to = value.type();
    boolean same =
        (from.isArray() && to.isArray())
            ? from.element().kind() == SqlType.Kind.TEXT && to.element().kind() == SqlType.Kind.TEXT
            : from.isString() && !from.isSame(CharType.CHAR) && to.kind() == SqlType.Kind.TEXT;
    return same ? bare(value.arg(0)) : value;
  }
}
