package dev.varve.mutation;

import java.util.Collection;
import java.util.Objects;
import java.util.SplittableRandom;
import org.pitest.bytecode.analysis.ClassTree;
import org.pitest.mutationtest.build.InterceptorParameters;
import org.pitest.mutationtest.build.InterceptorType;
import org.pitest.mutationtest.build.MutationInterceptor;
import org.pitest.mutationtest.build.MutationInterceptorFactory;
import org.pitest.mutationtest.engine.Mutater;
import org.pitest.mutationtest.engine.MutationDetails;
import org.pitest.plugin.Feature;

/// Keeps one mutant in `varve.oneIn`, chosen by `varve.seed`.
///
/// PIT's own limit takes the same number from every class, starting with its first mutant. Here
/// each mutant has the same chance, and stays in the sample until its method changes.
public final class Sample implements MutationInterceptorFactory, MutationInterceptor {
  private final int oneIn = Integer.getInteger("varve.oneIn", 1);
  private final long seed = Long.getLong("varve.seed", 1);
  private final String places = System.getProperty("varve.places", ".*");

  @Override
  public Collection<MutationDetails> intercept(Collection<MutationDetails> all, Mutater mutater) {
    return all.stream()
        .filter(this::isChosen)
        .filter(mutant -> place(mutant).matches(places))
        .toList();
  }

  static String place(MutationDetails mutant) {
    return mutant.getFilename() + ":" + mutant.getLineNumber();
  }

  private boolean isChosen(MutationDetails mutant) {
    int identity =
        Objects.hash(
            mutant.getClassName().asJavaName(),
            mutant.getMethod(),
            mutant.getFirstIndex(),
            mutant.getMutator());
    return new SplittableRandom((seed << 32) + identity).nextInt(oneIn) == 0;
  }

  @Override
  public MutationInterceptor createInterceptor(InterceptorParameters parameters) {
    return this;
  }

  @Override
  public Feature provides() {
    return Feature.named("sample").withOnByDefault(true).withDescription(description());
  }

  @Override
  public String description() {
    return "A seeded sample of the mutants";
  }

  @Override
  public InterceptorType type() {
    return InterceptorType.FILTER;
  }

  @Override
  public void begin(ClassTree type) {}

  @Override
  public void end() {}
}
