/// Regular expressions with PostgreSQL's syntax and matching rules.
@NullMarked
package dev.varve.sql.type.regex;

import org.jspecify.annotations.NullMarked;
