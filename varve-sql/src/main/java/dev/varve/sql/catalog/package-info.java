/// Immutable descriptions of tables, indexes and views, and their stored form.
@NullMarked
package dev.varve.sql.catalog;

import org.jspecify.annotations.NullMarked;
