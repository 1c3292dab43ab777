/// What a run observes, and the verdict and chart that follow from it.
@NullMarked
package dev.varve.lifetime.report;

import org.jspecify.annotations.NullMarked;
