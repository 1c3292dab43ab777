/// Functions and operators of `json`, `jsonb` and `jsonpath`.
@NullMarked
package dev.varve.sql.function.json;

import org.jspecify.annotations.NullMarked;
