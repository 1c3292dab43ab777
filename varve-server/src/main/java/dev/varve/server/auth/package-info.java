/// Users, permissions, logins, TLS and the audit log, shared by all protocols.
@NullMarked
package dev.varve.server.auth;

import org.jspecify.annotations.NullMarked;
