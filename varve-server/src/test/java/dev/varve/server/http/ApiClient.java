package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.server.TestServer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// Makes the requests of the workbench, without a browser.
record ApiClient(int port, String authorization) {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  static ApiClient anonymous(TestServer varve) {
    return new ApiClient(varve.server.httpPort().orElseThrow(), "");
  }

  ApiClient withPassword(String credentials) {
    return new ApiClient(
        port, "Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(UTF_8)));
  }

  /// Returns a client that has a token.
  ApiClient logIn() {
    return new ApiClient(port, "Bearer " + post("/api/login", Map.of()).get("token").asString());
  }

  HttpRequest.Builder request(String path) {
    HttpRequest.Builder builder =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    return authorization.isEmpty() ? builder : builder.header("Authorization", authorization);
  }

  static CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
    return HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }

  HttpResponse<String> get(String path) {
    return send(request(path)).join();
  }

  HttpRequest.Builder json(String path, Object body) {
    return request(path)
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(body)));
  }

  int status(String path, Object body) {
    return send(json(path, body)).join().statusCode();
  }

  JsonNode post(String path, Object body) {
    return parse(send(json(path, body)).join());
  }

  static JsonNode parse(HttpResponse<String> response) {
    assertEquals(200, response.statusCode(), response.body());
    return JsonMapper.shared().readTree(response.body());
  }

  JsonNode sql(String session, String script) {
    return post("/api/sql", Map.of("session", session, "sql", script));
  }

  /// Returns the first value of a query.
  String value(String session, String query) {
    JsonNode page = sql(session, query);
    assertEquals("null", page.get("error").toString());
    return page.at("/rows/0/0").asString();
  }
}
