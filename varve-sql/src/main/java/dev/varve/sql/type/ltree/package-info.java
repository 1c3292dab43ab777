/// The types of the extension `ltree`: paths of labels, and two languages that search them.
@NullMarked
package dev.varve.sql.type.ltree;

import org.jspecify.annotations.NullMarked;
