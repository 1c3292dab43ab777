/// A deterministic simulator for distributed protocols; see `docs/internals/simulation.md`.
@NullMarked
package dev.varve.simulation;

import org.jspecify.annotations.NullMarked;
