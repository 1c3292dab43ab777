/// Writes stored expressions and queries as PostgreSQL displays them.
@NullMarked
package dev.varve.sql.plan.deparse;

import org.jspecify.annotations.NullMarked;
