package dev.varve.spring;

import dev.varve.sql.jdbc.VarveDriver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.AnnotatedBeanDefinition;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.SchemaManagementProvider;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/// Supplies the defaults that Spring Boot has only for the databases that it knows: the driver for
/// a URL, and schema creation for a database in memory. The application's properties win.
final class EmbeddedDefaults implements BeanFactoryPostProcessor {
  private static final List<String> INITIALIZATION_MODES =
      List.of(
          "spring.sql.init.mode",
          "spring.batch.jdbc.initialize-schema",
          "spring.integration.jdbc.initialize-schema",
          "spring.quartz.jdbc.initialize-schema",
          "spring.session.jdbc.initialize-schema");

  private static final String POOL = "spring.datasource.hikari.";
  private static final String IN_MEMORY = "jdbc:varve:(postgresql:|pg:)?mem:.*";
  private static final String LOCATIONS = "spring.flyway.locations";
  private static final String JPA_ACTION =
      "spring.jpa.properties.jakarta.persistence.schema-generation.database.action";

  private static final String QUARTZ_DELEGATE =
      "spring.quartz.properties.org.quartz.jobStore.driverDelegateClass";

  private final ConfigurableEnvironment environment;

  EmbeddedDefaults(ConfigurableEnvironment environment) {
    this.environment = environment;
  }

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    Map<String, Object> defaults = new HashMap<>();
    // Unless a property has the prefix, Spring Boot takes a variable named VARVE for their record.

    environment
        .getPropertySources()
        .addLast(new MapPropertySource("varvePrefix", Map.of("varve.in-memory", false)));
    String url =
        Binder.get(environment)
            .bind(POOL + "jdbc-url", String.class)
            .orElseGet(() -> environment.getProperty("spring.datasource.url", ""));
    if (url.startsWith("jdbc:varve:")) {
      defaults.put("spring.datasource.driver-class-name", VarveDriver.class.getName());
    }
    boolean replaced = TestDatabase.replace(beans, environment);
    if (replaced || isInMemory(beans, url)) {
      for (String mode : INITIALIZATION_MODES) {
        defaults.put(mode, "always");
      }
      boolean migrated =
          beans.getBeanNamesForType(SchemaManagementProvider.class, true, false).length > 0;
      if (!migrated && !environment.containsProperty(JPA_ACTION)) {
        defaults.put("spring.jpa.hibernate.ddl-auto", "create-drop");
      }
    }
    if (replaced
        || url.startsWith("jdbc:varve:")
        || (!poolNamesDatabase(environment)
            && isDefinedBy(beans, "dataSource", VarveAutoConfiguration.class.getName()))) {
      resolveVendor();
      if (storesJobsInOnlyDataSource(beans)) {
        // Quartz's standard delegate reads a Blob, which pgJDBC takes for a large object.
        defaults.put(QUARTZ_DELEGATE, "org.quartz.impl.jdbcjobstore.PostgreSQLDelegate");
      }
    }
    environment.getPropertySources().addLast(new MapPropertySource("varveDefaults", defaults));
  }

  private boolean storesJobsInOnlyDataSource(ConfigurableListableBeanFactory beans) {
    return "jdbc".equalsIgnoreCase(environment.getProperty("spring.quartz.job-store-type"))
        && beans.getBeanNamesForType(DataSource.class, true, false).length == 1;
  }

  /// Spring Boot replaces `{vendor}` in Flyway's locations only for the URLs that it knows.
  private void resolveVendor() {
    List<String> locations =
        Binder.get(environment).bind(LOCATIONS, Bindable.listOf(String.class)).orElse(null);
    if (locations != null && !environment.containsProperty("spring.flyway.url")) {
      String resolved = String.join(",", locations).replace("{vendor}", "postgresql");
      environment
          .getPropertySources()
          .addFirst(new MapPropertySource("varveVendor", Map.of(LOCATIONS, resolved)));
    }
  }

  /// Returns true only if the data source is certainly in memory, since `create-drop` deletes data.
  private boolean isInMemory(ConfigurableListableBeanFactory beans, String url) {
    String[] sources = beans.getBeanNamesForType(DataSource.class, true, false);
    if (sources.length != 1) {
      return false;
    }
    if (!isDefinedBy(beans, sources[0], VarveAutoConfiguration.class.getName())) {
      return url.matches(IN_MEMORY)
          && isDefinedBy(beans, sources[0], "org.springframework.boot.jdbc.autoconfigure.")
          && beans.containsBeanDefinition("jdbcConnectionDetails");
    }
    if (poolNamesDatabase(environment)) {
      return url.matches(IN_MEMORY);
    }
    VarveProperties properties =
        Binder.get(environment).bindOrCreate("varve", VarveProperties.class);

    return isDefinedBy(beans, "varveStore", VarveAutoConfiguration.class.getName())
        && isDefinedBy(beans, "varveDatabase", VarveAutoConfiguration.class.getName())
        && properties.isInMemory();
  }

  /// Returns whether a bean comes from a configuration class whose name starts with the prefix.
  static boolean isDefinedBy(ConfigurableListableBeanFactory beans, String name, String prefix) {
    return beans.containsBeanDefinition(name)
        && beans.getBeanDefinition(name) instanceof AnnotatedBeanDefinition definition
        && definition.getMetadata().getClassName().startsWith(prefix);
  }

  /// Returns whether HikariCP's own properties say where its connections go.
  static boolean poolNamesDatabase(ConfigurableEnvironment environment) {
    return Stream.of("jdbc-url", "data-source-class-name", "data-source-j-n-d-i")
        .anyMatch(name -> Binder.get(environment).bind(POOL + name, String.class).isBound());
  }
}
