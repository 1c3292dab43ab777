/// The commands that run and administer clusters and their second sites.
@NullMarked
package dev.varve.cli.cluster;

import org.jspecify.annotations.NullMarked;
