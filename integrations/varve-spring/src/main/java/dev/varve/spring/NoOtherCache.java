package dev.varve.spring;

import static java.util.Objects.requireNonNull;

import java.util.List;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.convert.ConverterNotFoundException;
import org.springframework.core.type.AnnotatedTypeMetadata;
import org.springframework.util.ClassUtils;

/// Matches if caches belong in the store. An application keeps the provider that it has configured.
/// One that only replaces its embedded database keeps Spring Boot's caches, whose values need not
/// be serializable.
final class NoOtherCache implements Condition {
  private static final List<String> PROVIDERS =
      List.of("caffeine", "couchbase", "infinispan", "jcache", "redis");

  /// The beans through which an application configures a provider.
  private static final List<String> SETTINGS =
      List.of(
          "com.github.benmanes.caffeine.cache.CacheLoader",
          "com.github.benmanes.caffeine.cache.Caffeine",
          "com.github.benmanes.caffeine.cache.CaffeineSpec",
          "javax.cache.CacheManager",
          "org.springframework.boot.cache.autoconfigure.Cache2kBuilderCustomizer",
          "org.springframework.boot.cache.autoconfigure.CacheManagerCustomizer",
          "org.springframework.boot.cache.autoconfigure.JCacheManagerCustomizer",
          "org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer",
          "org.springframework.data.redis.cache.RedisCacheConfiguration");

  @Override
  public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
    ConfigurableListableBeanFactory beans = requireNonNull(context.getBeanFactory());
    Binder properties = Binder.get(context.getEnvironment());
    if (context.getEnvironment().containsProperty("spring.cache.type")) {
      return false;
    }
    if (hasAny(properties, "varve.cache")
        || !ClassUtils.isPresent(VarveAutoConfiguration.BOOT_CACHES, context.getClassLoader())) {
      return true;
    }
    return (configuresVarve(properties)
            || !EmbeddedDefaults.isDefinedBy(
                beans, "varveStore", VarveAutoConfiguration.class.getName()))
        && PROVIDERS.stream().noneMatch(name -> hasAny(properties, "spring.cache." + name))
        && SETTINGS.stream().noneMatch(type -> hasBean(beans, type));
  }

  private static boolean configuresVarve(Binder properties) {
    try {
      return properties.bind("varve", VarveProperties.class).isBound();
    } catch (BindException e) {
      if (e.getCause() instanceof ConverterNotFoundException) {
        return false; // There is only a variable named VARVE.
      }
      throw e;
    }
  }

  private static boolean hasAny(Binder properties, String prefix) {
    return properties.bind(prefix, Bindable.mapOf(String.class, Object.class)).isBound();
  }

  private static boolean hasBean(ConfigurableListableBeanFactory beans, String type) {
    ClassLoader loader = beans.getBeanClassLoader();
    return ClassUtils.isPresent(type, loader)
        && beans.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false).length
            > 0;
  }
}
