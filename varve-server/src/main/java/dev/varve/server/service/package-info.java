/// The parts of a running server that all its protocols share.
@NullMarked
package dev.varve.server.service;

import org.jspecify.annotations.NullMarked;
