/// Requests between nodes, over mutual TLS.
@NullMarked
package dev.varve.cluster.net;

import org.jspecify.annotations.NullMarked;
