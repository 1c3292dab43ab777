/// The lexer, the syntax tree and the parser. Positions are zero-based character offsets.
@NullMarked
package dev.varve.sql.syntax;

import org.jspecify.annotations.NullMarked;
