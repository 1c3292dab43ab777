package dev.varve.mutation;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Properties;
import org.pitest.classpath.CodeSource;
import org.pitest.coverage.CoverageDatabase;
import org.pitest.coverage.TestInfo;
import org.pitest.mutationtest.build.DefaultTestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiser;
import org.pitest.mutationtest.build.TestPrioritiserFactory;

/// Gives a mutant the quickest tests that cover it, for `varve.seconds`. A survivor on a common
/// path would otherwise run the whole suite. The share of detected mutants is therefore a lower
/// bound.
public final class TimeBudget implements TestPrioritiserFactory {
  @Override
  public TestPrioritiser makeTestPrioritiser(
      Properties properties, CodeSource code, CoverageDatabase coverage) {
    TestPrioritiser covering = new DefaultTestPrioritiser(coverage);
    return mutant -> quickest(new ArrayList<>(covering.assignTests(mutant)));
  }

  private static List<TestInfo> quickest(List<TestInfo> tests) {
    tests.sort(Comparator.comparingInt(TestInfo::getTime));
    long millisLeft = 1000 * Long.getLong("varve.seconds", Integer.MAX_VALUE);
    int count = 0;
    while (count < tests.size() && millisLeft > 0) {
      millisLeft -= tests.get(count++).getTime();
    }
    return new ArrayList<>(tests.subList(0, count));
  }

  @Override
  public String description() {
    return "The quickest covering tests, up to a time";
  }
}
