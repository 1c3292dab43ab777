/// The HTTP port: metrics, health checks and the workbench. See `docs/server/monitoring.md` and
/// `docs/server/workbench.md`.
@NullMarked
package dev.varve.server.http;

import org.jspecify.annotations.NullMarked;
