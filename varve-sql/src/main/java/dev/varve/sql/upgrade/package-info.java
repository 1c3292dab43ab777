/// Converts or repairs, once, the data that an earlier release has stored.
@NullMarked
package dev.varve.sql.upgrade;

import org.jspecify.annotations.NullMarked;
