/// The processes of a run, and connections to them.
@NullMarked
package dev.varve.lifetime.site;

import org.jspecify.annotations.NullMarked;
