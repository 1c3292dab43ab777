package dev.varve.spring;

import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ConfigurableApplicationContext;

/// Stops an application on an older JDK with a clear message, before Spring loads the starter's
/// other classes. The jar has this class compiled for Java 11.
final class JavaVersionCheck
    implements ApplicationContextInitializer<ConfigurableApplicationContext> {
  @Override
  public void initialize(ConfigurableApplicationContext context) {
    int java = Runtime.version().feature();
    if (java < 25) {
      throw new IllegalStateException(
          "Varve needs Java 25 or newer, but this is Java "
              + java
              + "; use a newer JDK, or remove varve-spring");
    }
  }
}
