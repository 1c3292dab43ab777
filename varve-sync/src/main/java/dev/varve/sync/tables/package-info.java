/// The access to tables that a device and a base both need.
@NullMarked
package dev.varve.sync.tables;

import org.jspecify.annotations.NullMarked;
