/// Asynchronous replication between two clusters, and the exchange of their roles.
@NullMarked
package dev.varve.cluster.site;

import org.jspecify.annotations.NullMarked;
