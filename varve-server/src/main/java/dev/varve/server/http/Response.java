package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/// A complete HTTP response.
record Response(int status, String type, byte[] body, Map<String, String> headers) {
  /// Allows only the page's own files and forbids turning strings into markup.
  private static final String POLICY =
      "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
          + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
          + " require-trusted-types-for 'script'";

  Response(int status, String type, byte[] body) {
    this(status, type, body, Map.of());
  }

  static Response text(int status, String text) {
    return new Response(status, "text/plain", (text + "\n").getBytes(UTF_8));
  }

  static Response json(Object value) {
    return new Response(200, "application/json", JsonMapper.shared().writeValueAsBytes(value));
  }

  FullHttpResponse encode(boolean keepAlive) {
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.wrappedBuffer(body));
    response
        .headers()
        .set("Content-Type", type + "; charset=utf-8")
        .set("Content-Length", body.length)
        .set("Connection", keepAlive ? "keep-alive" : "close")
        .set("Cache-Control", "no-store")
        .set("Content-Security-Policy", POLICY)
        .set("Cross-Origin-Resource-Policy", "same-origin")
        .set("X-Content-Type-Options", "nosniff");
    headers.forEach(response.headers()::set);
    if (status == 401) {
      response.headers().set("WWW-Authenticate", "Basic realm=\"Varve\", charset=\"UTF-8\"");
    }
    return response;
  }
}
