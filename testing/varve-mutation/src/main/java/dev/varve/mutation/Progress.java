package dev.varve.mutation;

import java.util.Properties;
import org.pitest.mutationtest.ClassMutationResults;
import org.pitest.mutationtest.ListenerArguments;
import org.pitest.mutationtest.MutationResult;
import org.pitest.mutationtest.MutationResultListener;
import org.pitest.mutationtest.MutationResultListenerFactory;

/// Prints each result as it arrives. PIT's reports appear only at the end of a long run.
public final class Progress implements MutationResultListenerFactory, MutationResultListener {
  @Override
  public void handleMutationResult(ClassMutationResults results) {
    for (MutationResult result : results.getMutations()) {
      System.out.println(
          result.getStatus()
              + " "
              + Sample.place(result.getDetails())
              + " "
              + result.getDetails().getDescription());
    }
  }

  @Override
  public MutationResultListener getListener(Properties properties, ListenerArguments arguments) {
    return this;
  }

  @Override
  public String name() {
    return "PROGRESS";
  }

  @Override
  public String description() {
    return "Each result on standard output";
  }

  @Override
  public void runStart() {}

  @Override
  public void runEnd() {}
}
