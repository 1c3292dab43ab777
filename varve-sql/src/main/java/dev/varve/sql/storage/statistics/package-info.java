/// Samples of tables, from which the planner estimates rows and divides scans.
@NullMarked
package dev.varve.sql.storage.statistics;

import org.jspecify.annotations.NullMarked;
