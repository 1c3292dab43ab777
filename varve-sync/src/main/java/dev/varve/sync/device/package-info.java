/// Sends a device's changes to its base, and keeps its received tables equal to the published ones.
@NullMarked
package dev.varve.sync.device;

import org.jspecify.annotations.NullMarked;
