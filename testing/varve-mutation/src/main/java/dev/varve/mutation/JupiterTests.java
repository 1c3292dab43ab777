package dev.varve.mutation;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.commons.support.ReflectionSupport;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.pitest.classinfo.ClassByteArraySource;
import org.pitest.help.PitHelpError;
import org.pitest.testapi.Configuration;
import org.pitest.testapi.Description;
import org.pitest.testapi.ResultCollector;
import org.pitest.testapi.TestGroupConfig;
import org.pitest.testapi.TestPluginFactory;
import org.pitest.testapi.TestSuiteFinder;
import org.pitest.testapi.TestUnit;
import org.pitest.testapi.TestUnitFinder;

/// Lets PIT run JUnit's tests. PIT's own plugin finds tests by running them, once more for each
/// mutated class, which takes hours here.
public final class JupiterTests implements TestPluginFactory {
  @Override
  public Configuration createTestFrameworkConfiguration(
      TestGroupConfig groups,
      ClassByteArraySource source,
      Collection<String> runners,
      Collection<String> methods) {
    return new Finder(LauncherFactory.create(), groups.getExcludedGroups());
  }

  @Override
  public String name() {
    return "jupiter";
  }

  @Override
  public String description() {
    return "JUnit tests, found without running them";
  }

  private record Finder(Launcher launcher, List<String> excludedTags) implements Configuration {
    @Override
    public TestUnitFinder testUnitFinder() {
      return (type, _) -> find(type);
    }

    private List<TestUnit> find(Class<?> type) {
      TestPlan plan =
          launcher.discover(
              LauncherDiscoveryRequestBuilder.request()
                  .selectors(DiscoverySelectors.selectClass(type))
                  .filters(TagFilter.excludeTags(excludedTags))
                  .build());
      List<TestUnit> units = new ArrayList<>();
      for (TestIdentifier engine : plan.getRoots()) {
        for (TestIdentifier test : plan.getDescendants(engine)) {
          if (test.getSource().orElse(null)
              instanceof org.junit.platform.engine.support.descriptor.MethodSource source) {
            add(type, source.getJavaMethod(), units);
          }
        }
      }
      return units;
    }

    /// Each case of a method whose arguments come from a collection, such as a script, is a unit.
    private void add(Class<?> type, Method method, List<TestUnit> units) {
      DiscoverySelector whole = DiscoverySelectors.selectMethod(type, method);
      MethodSource source = method.getAnnotation(MethodSource.class);
      Optional<Object> arguments =
          source == null || source.value().length != 1
              ? Optional.empty()
              : ReflectionSupport.findMethod(type, source.value()[0])
                  .map(factory -> ReflectionSupport.invokeMethod(factory, null));
      if (arguments.orElse(null) instanceof Collection<?> cases) {
        for (int i = 0; i < cases.size(); i++) {
          units.add(
              new Unit(
                  launcher,
                  DiscoverySelectors.selectIteration(whole, i),
                  new Description(method.getName() + "#" + i, type)));
        }
      } else {
        units.add(new Unit(launcher, whole, new Description(method.getName(), type)));
      }
    }

    @Override
    public TestSuiteFinder testSuiteFinder() {
      return _ -> List.of();
    }

    @Override
    public Optional<PitHelpError> verifyEnvironment() {
      return Optional.empty();
    }
  }

  private record Unit(Launcher launcher, DiscoverySelector selector, Description description)
      implements TestUnit {
    @Override
    public void execute(ResultCollector results) {
      results.notifyStart(description);
      SummaryGeneratingListener listener = new SummaryGeneratingListener();
      launcher.execute(
          LauncherDiscoveryRequestBuilder.request().selectors(selector).build(), listener);
      listener.getSummary().getFailures().stream()
          .findFirst()
          .ifPresentOrElse(
              failure -> results.notifyEnd(description, failure.getException()),
              () -> results.notifyEnd(description));
    }

    @Override
    public Description getDescription() {
      return description;
    }
  }
}
