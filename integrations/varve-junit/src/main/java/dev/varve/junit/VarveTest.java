package dev.varve.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Gives each test of a Spring test class its own clone of a strict database, through pgJDBC.
///
/// The context's primary `DataSource` is replaced. Every test starts from what the application did
/// while it started, such as its migrations.
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface VarveTest {
  /// Returns class path resources that run before the context starts, as for
  /// [VarveExtension#withScript].
  String[] scripts() default {};
}
