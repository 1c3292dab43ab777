package dev.varve.junit;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.core.Ordered;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;

/// Applies [VarveTest]. Spring finds this class in `spring.factories`.
final class SpringTests implements ContextCustomizerFactory, TestExecutionListener, Ordered {
  /// After a dirty context has been replaced, and before a test's transaction and `@Sql` scripts.
  @Override
  public int getOrder() {
    return 3500;
  }

  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> test, List<ContextConfigurationAttributes> attributes) {
    VarveTest found = TestContextAnnotationUtils.findMergedAnnotation(test, VarveTest.class);
    return found == null ? null : new SpringDatabase(List.of(found.scripts()));
  }

  @Override
  public void beforeTestClass(TestContext test) {
    start(test, test.getTestClass(), test.getTestClass().getEnclosingClass());
  }

  @Override
  public void beforeTestMethod(TestContext test) {
    start(test, methodKey(test), test.getTestClass());
  }

  @Override
  public void afterTestMethod(TestContext test) {
    end(test, methodKey(test));
  }

  @Override
  public void afterTestClass(TestContext test) {
    end(test, test.getTestClass());
  }

  private static Object methodKey(TestContext test) {
    return List.of(test.getTestMethod(), Thread.currentThread());
  }

  private static boolean applies(TestContext test) {
    return TestContextAnnotationUtils.hasAnnotation(test.getTestClass(), VarveTest.class);
  }

  private static void start(TestContext test, Object key, @Nullable Class<?> enclosing) {
    if (applies(test)) {
      Scopes scopes = test.getApplicationContext().getBean(Scopes.class);
      var _ = scopes.start(key, enclosing == null ? null : scopes.find(enclosing));
    }
  }

  private static void end(TestContext test, Object key) {
    if (applies(test) && test.hasApplicationContext()) {
      test.getApplicationContext().getBean(Scopes.class).end(key);
    }
  }
}
