package dev.varve.junit;

import dev.varve.sql.jdbc.VarveDriver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.MergedContextConfiguration;

/// Replaces the data source of a context for [VarveTest]. Tests with equal scripts share a context.
record SpringDatabase(List<String> scripts) implements ContextCustomizer {
  @Override
  public void customizeContext(
      ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
    Template template =
        new Template(
            null,
            scripts.stream()
                .<VarveExtension.Setup>map(
                    script -> database -> VarveExtension.runScript(database, script))
                .toList());
    Scopes scopes = new Scopes(template);
    DefaultListableBeanFactory beans = (DefaultListableBeanFactory) context.getBeanFactory();
    beans.registerSingleton(Scopes.class.getName(), scopes);
    beans.registerDisposableBean(Scopes.class.getName(), template::close);
    String url = template.get().jdbcUrl();
    redirect(context.getEnvironment(), url);
    DataSource source =
        new UrlDataSource(() -> scopes.innermost().isEmpty() ? url : scopes.sharedUrl());
    // A processor that is registered this late runs after those of the application.
    BeanFactoryPostProcessor last = _ -> replace(beans, source);
    BeanDefinitionRegistryPostProcessor registrar =
        registry ->
            registry.registerBeanDefinition(
                "varveTestReplacer",
                new RootBeanDefinition(BeanFactoryPostProcessor.class, () -> last));
    beans.registerBeanDefinition(
        "varveTestRegistrar",
        new RootBeanDefinition(BeanDefinitionRegistryPostProcessor.class, () -> registrar));
  }

  /// Keeps the test away from the databases that the application's properties name.
  private static void redirect(ConfigurableEnvironment environment, String url) {
    Map<String, Object> properties = new HashMap<>();
    properties.put("spring.test.database.replace", "none");
    if (environment.containsProperty("varve.directory")) {
      properties.put("varve.in-memory", true);
    }
    for (String tool : List.of("spring.flyway.", "spring.liquibase.")) {
      if (environment.containsProperty(tool + "url")
          || environment.containsProperty(tool + "user")) {
        properties.put(tool + "url", url);
        properties.put(tool + "driver-class-name", VarveDriver.class.getName());
      }
    }
    environment
        .getPropertySources()
        .addFirst(new MapPropertySource("varveTestDatabase", properties));
  }

  private static void replace(DefaultListableBeanFactory beans, DataSource source) {
    String[] all = beans.getBeanNamesForType(DataSource.class, true, false);
    String name =
        all.length == 0
            ? "dataSource"
            : Stream.of(all)
                .filter(each -> all.length == 1 || beans.getBeanDefinition(each).isPrimary())
                .findFirst()
                .orElseThrow(() ->
                    new IllegalStateException(
                        "@VarveTest replaces the primary data source; mark one of "
                            + List.of(all)
                            + " with @Primary"));
    if (all.length > 0) {
      beans.removeBeanDefinition(name);
    }
    RootBeanDefinition own = new RootBeanDefinition(DataSource.class, () -> source);
    own.setPrimary(true);
    beans.registerBeanDefinition(name, own);
  }
}
