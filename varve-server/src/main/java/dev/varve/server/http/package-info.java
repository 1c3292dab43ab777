/// The HTTP port: metrics, health checks and the admin page. See `docs/server/monitoring.md`.
@NullMarked
package dev.varve.server.http;

import org.jspecify.annotations.NullMarked;
