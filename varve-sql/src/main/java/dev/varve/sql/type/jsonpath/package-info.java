/// The SQL/JSON path language.
@NullMarked
package dev.varve.sql.type.jsonpath;

import org.jspecify.annotations.NullMarked;
