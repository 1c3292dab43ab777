package dev.varve.sql.type.range;

import dev.varve.sql.type.Datum;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.TypeContext;
import dev.varve.sql.type.WorkMeter;
import java.util.ArrayList;
import java.util.List;

/// A value of a [MultirangeType]. Its ranges ascend, are not empty, and neither overlap nor touch.
public record Multirange(MultirangeType definition, List<Range> ranges) implements Datum {
  /// Returns the smallest range around all ranges.
  public Range span() {
    return ranges.isEmpty()
        ? definition.range().empty()
        : definition.range().between(ranges.getFirst().from(), ranges.getLast().to());
  }

  /// Returns the values that both have.
  public Multirange intersection(Multirange other) {
    List<Range> common = new ArrayList<>();
    for (int i = 0, j = 0; i < ranges.size() && j < other.ranges.size(); ) {
      Range x = ranges.get(i);
      Range y = other.ranges.get(j);
      Range both = x.intersection(y);
      if (!both.isEmpty()) {
        common.add(both);
      }
      if (x.to().compareTo(y.to()) < 0) {
        i++;
      } else {
        j++;
      }
    }
    WorkMeter.spendIfLarge((long) WorkMeter.ITEM * (ranges.size() + other.ranges.size()));
    return new Multirange(definition, common);
  }

  /// Returns the values that this has and the other lacks.
  public Multirange minus(Multirange other) {
    List<Range> gaps = new ArrayList<>();
    Range.End from = new Range.End(null, false);
    for (Range range : other.ranges) {
      gaps.add(definition.range().between(from, range.from()));
      from = range.to();
    }
    gaps.add(definition.range().between(from, new Range.End(null, true)));
    gaps.removeIf(Range::isEmpty);
    return intersection(new Multirange(definition, gaps));
  }

  @Override
  public SqlType type() {
    return definition.type();
  }

  @Override
  public String toString() {
    return definition.text(this, TypeContext.DEFAULT);
  }
}
