/// Reads and continues the tables that earlier releases have imported.
@NullMarked
package dev.varve.mcap.upgrade;

import org.jspecify.annotations.NullMarked;
