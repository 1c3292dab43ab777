/// What the listeners and clients of all protocols share: Unix domain sockets, keep-alive, TLS for
/// clients and event loops.
@NullMarked
package dev.varve.server.socket;

import org.jspecify.annotations.NullMarked;
