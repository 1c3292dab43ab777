package dev.varve.spring;

import com.zaxxer.hikari.HikariDataSource;
import dev.varve.Varve;
import dev.varve.sql.jdbc.VarveDataSource;
import dev.varve.sql.session.Database;
import java.util.Map;
import java.util.function.Function;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.jdbc.EmbeddedDatabaseConnection;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/// The database of `@AutoConfigureTestDatabase`, which `@DataJpaTest` and `@JdbcTest` include: a
/// pool with a store of its own in memory.
final class TestDatabase extends HikariDataSource {
  private static final String BOOT =
      "org.springframework.boot.jdbc.test.autoconfigure.TestDatabaseAutoConfiguration";

  private final Database database = Database.owning(Varve.inMemory());

  private TestDatabase(Function<Database, VarveDataSource> source) {
    setDataSource(source.apply(database));
  }

  /// Spring Boot decides whether a test's data source is replaced, but can only supply H2, HSQLDB
  /// or Derby. Supplies Varve if they are missing, and returns whether it did.
  static boolean replace(
      ConfigurableListableBeanFactory beans, ConfigurableEnvironment environment) {
    for (String name : beans.getBeanDefinitionNames()) {
      BeanDefinition found = beans.getBeanDefinition(name);
      if (String.valueOf(found.getBeanClassName()).equals(BOOT + "$EmbeddedDataSourceFactoryBean")
          || (name.equals("dataSource") && EmbeddedDefaults.isDefinedBy(beans, name, BOOT))) {
        // The test must not open the application's directory either.
        environment
            .getPropertySources()
            .addFirst(new MapPropertySource("varveTest", Map.of("varve.in-memory", true)));
        if (EmbeddedDatabaseConnection.get(beans.getBeanClassLoader())
            != EmbeddedDatabaseConnection.NONE) {
          return false;
        }
        Function<Database, VarveDataSource> source =
            environment.getProperty("spring.datasource.url", "").startsWith("jdbc:varve:pg:")
                ? VarveDataSource::throughPgJdbc
                : Binder.get(environment).bindOrCreate("varve", VarveProperties.class)::dataSource;
        RootBeanDefinition own =
            new RootBeanDefinition(TestDatabase.class, () -> new TestDatabase(source));
        own.setPrimary(found.isPrimary());
        ((BeanDefinitionRegistry) beans).removeBeanDefinition(name);
        ((BeanDefinitionRegistry) beans).registerBeanDefinition(name, own);
        return true;
      }
    }
    return false;
  }

  @Override
  public void close() {
    try (database) {
      super.close();
    }
  }
}
