/// Unix domain sockets for clients on the same host.
@NullMarked
package dev.varve.server.socket;

import org.jspecify.annotations.NullMarked;
