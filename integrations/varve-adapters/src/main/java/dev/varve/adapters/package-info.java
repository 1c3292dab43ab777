/// Adapters that Hibernate, Flyway and Liquibase find as services. Each builds on the tool's
/// PostgreSQL support, and is loaded only by that tool.
@NullMarked
package dev.varve.adapters;

import org.jspecify.annotations.NullMarked;
