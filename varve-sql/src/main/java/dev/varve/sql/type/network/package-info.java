/// The types of network addresses.
@NullMarked
package dev.varve.sql.type.network;

import org.jspecify.annotations.NullMarked;
