package dev.varve.server.http;

import io.netty.handler.codec.http.HttpHeaders;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// A complete HTTP request.
record Request(String method, String path, String query, HttpHeaders headers, byte[] body) {
  /// Splits a request's target into its path and its query.
  static Request of(String method, String target, HttpHeaders headers, byte[] body) {
    String[] parts = target.split("\\?", 2);
    return new Request(method, parts[0], parts.length > 1 ? parts[1] : "", headers, body);
  }

  /// Returns a header, or the empty string if it is missing.
  String header(String name) {
    return headers.get(name, "");
  }

  /// Rejects other content types. A browser sends any type but those of forms to another origin
  /// only after a preflight, which is never granted.
  void requireType(String type) {
    if (!header("Content-Type").startsWith(type)) {
      throw new Rejection(415, "the content type must be " + type);
    }
  }

  JsonNode json() {
    requireType("application/json");
    return JsonMapper.shared().readTree(body);
  }
}
