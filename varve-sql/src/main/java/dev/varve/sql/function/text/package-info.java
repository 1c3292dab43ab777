/// Functions of text, bytes, bits and UUIDs.
@NullMarked
package dev.varve.sql.function.text;

import org.jspecify.annotations.NullMarked;
