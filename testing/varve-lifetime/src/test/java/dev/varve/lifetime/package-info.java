/// One long run of the packaged product: its schedule, maintenance and faults.
@NullMarked
package dev.varve.lifetime;

import org.jspecify.annotations.NullMarked;
