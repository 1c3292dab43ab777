/// The JDBC driver for `jdbc:varve:DIR` and `jdbc:varve:mem:NAME`.
@NullMarked
package dev.varve.sql.jdbc;

import org.jspecify.annotations.NullMarked;
