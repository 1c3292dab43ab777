/// Serves a store over the network. Start with [dev.varve.server.VarveServer].
@NullMarked
package dev.varve.server;

import org.jspecify.annotations.NullMarked;
