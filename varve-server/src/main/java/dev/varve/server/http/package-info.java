/// The HTTP port: metrics, health checks and the workbench. See `docs/operations/monitoring.md` and
/// `docs/server/workbench.md`.
@NullMarked
package dev.varve.server.http;

import org.jspecify.annotations.NullMarked;
