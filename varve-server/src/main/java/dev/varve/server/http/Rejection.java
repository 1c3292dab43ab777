package dev.varve.server.http;

/// Ends a request with an error status.
final class Rejection extends RuntimeException {
  private static final long serialVersionUID = 1;

  final int status;

  Rejection(int status, String message) {
    super(message, null, false, false);
    this.status = status;
  }
}
