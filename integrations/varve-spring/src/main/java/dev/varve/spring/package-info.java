/// Configures a store, a data source, a cache, health and metrics for Spring Boot.
@NullMarked
package dev.varve.spring;

import org.jspecify.annotations.NullMarked;
