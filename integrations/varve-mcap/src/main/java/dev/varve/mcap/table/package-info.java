/// The access to tables that imports and exports share.
@NullMarked
package dev.varve.mcap.table;

import org.jspecify.annotations.NullMarked;
