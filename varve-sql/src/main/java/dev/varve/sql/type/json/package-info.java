/// Reads, writes, builds and orders `json` and `jsonb`.
@NullMarked
package dev.varve.sql.type.json;

import org.jspecify.annotations.NullMarked;
