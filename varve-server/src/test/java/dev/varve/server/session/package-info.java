/// Tests.
@NullMarked
package dev.varve.server.session;

import org.jspecify.annotations.NullMarked;
