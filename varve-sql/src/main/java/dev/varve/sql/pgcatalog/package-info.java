/// The rows of `pg_catalog` and `information_schema`.
@NullMarked
package dev.varve.sql.pgcatalog;

import org.jspecify.annotations.NullMarked;
