/// The server's settings and their sources.
@NullMarked
package dev.varve.server.config;

import org.jspecify.annotations.NullMarked;
