package dev.varve.server.http;

import io.netty.handler.codec.http.HttpHeaders;

/// A complete HTTP request.
record Request(String method, String path, HttpHeaders headers, String body) {
  /// Returns a header, or the empty string if it is missing.
  String header(String name) {
    return headers.get(name, "");
  }
}
