/// The functions of the extension `citext`.
@NullMarked
package dev.varve.sql.function.citext;

import org.jspecify.annotations.NullMarked;
