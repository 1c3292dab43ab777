package dev.varve.testing;

import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.TestWatcher;

/// Adds to each failure the command that runs the same cases again, even after the sources change.
public final class RepeatHint implements TestWatcher, InvocationInterceptor {
  @Override
  public void testFailed(ExtensionContext context, Throwable failure) {
    String test = context.getRequiredTestClass().getName();
    String method = context.getRequiredTestMethod().getName();
    Exception hint = new Exception("repeat with: " + command(test, method, context.getTags()));
    hint.setStackTrace(new StackTraceElement[0]);
    failure.addSuppressed(hint);
  }

  /// JUnit reports no dynamic test to a watcher.
  @Override
  public void interceptDynamicTest(
      Invocation<Void> invocation, DynamicTestInvocationContext test, ExtensionContext context)
      throws Throwable {
    try {
      invocation.proceed();
    } catch (Exception | AssertionError failure) {
      ExtensionContext factory = context;
      while (factory.getTestMethod().isEmpty()) {
        factory = factory.getParent().orElseThrow();
      }
      testFailed(factory, failure);
      throw failure;
    }
  }

  private static String command(String test, String method, Set<String> tags) {
    return "mvn package -pl :%s -am%s '-Dtest=%s#%s' -Dsurefire.failIfNoSpecifiedTests=false -Dvarve.share=%d%s"
        .formatted(
            Path.of("").toAbsolutePath().getFileName(),
            tags.contains("acceptance") ? " -Pacceptance" : Samples.SOAK ? " -Psoak" : "",
            test,
            method,
            Share.number(),
            Optional.ofNullable(Long.getLong("varve.seed"))
                .map(n -> " -Dvarve.seed=" + n)
                .orElse(""));
  }
}
