package dev.varve.cli.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.Varve;
import dev.varve.cli.Ran;
import dev.varve.cli.console.Console;
import dev.varve.cli.console.Interruption;
import dev.varve.cli.console.Streams;
import dev.varve.kv.Store;
import dev.varve.server.VarveServer;
import dev.varve.server.config.ServerConfig;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/// The workbench's uploads with the real readers, and the quick start's offer of it.
final class WorkbenchTest {
  @AutoClose
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  @TempDir Path temporary;
  private int port;

  private JsonNode send(int status, String path, String type, byte[] body, int offset) {
    HttpResponse<String> response =
        http.sendAsync(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/api/" + path))
                    .headers("Content-Type", type, "Upload-Id", "u", "Upload-Offset", "" + offset)
                    .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                    .build(),
                HttpResponse.BodyHandlers.ofString())
            .join();
    assertEquals(status, response.statusCode(), response.body());
    return status == 200
        ? JsonMapper.shared().readTree(response.body())
        : JsonMapper.shared().valueToTree(response.body());
  }

  private JsonNode post(int status, String path, Map<String, Object> body) {
    return send(status, path, "application/json", JsonMapper.shared().writeValueAsBytes(body), 0);
  }

  private String rows(String query) {
    return post(200, "sql", Map.of("session", "s", "sql", query)).get("rows").toString();
  }

  private void upload(String name, byte[] content) {
    post(200, "upload", Map.of("id", "u", "name", name, "size", content.length));
    post(409, "upload/load", Map.of("id", "u"));
    send(409, "upload/append", "application/octet-stream", content, 1);
    send(415, "upload/append", "text/plain", content, 0);
    send(200, "upload/append", "application/octet-stream", content, 0);
    send(409, "upload/append", "application/octet-stream", content, 0);
  }

  @Test
  @Tag("slow")
  void an_upload_is_previewed_and_loaded_with_the_options_of_the_page() throws IOException {
    ByteArrayOutputStream csv = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(csv)) {
      out.write("report\nid;day;price;zip\n1;01/02/2026;2,5;1234\n".getBytes(UTF_8));
    }
    String source = temporary.resolve("source").toString();
    Path parquet = temporary.resolve("t.parquet");
    Ran.varve("-d", source, "sql", "CREATE TABLE t AS SELECT 7 AS n");
    assertEquals(0, Ran.varve("-d", source, "export", parquet.toString(), "--table", "t").code());
    try (Store store = Varve.open(temporary.resolve("store"));
        VarveServer server = VarveServer.start(store, ServerConfig.defaults().with("port", "0"))) {
      port = server.httpPort().orElseThrow();
      upload("../prices.csv.gz", csv.toByteArray());
      Map<String, Object> ambiguous = Map.of("id", "u", "options", List.of("--skip=1"));
      assertTrue(post(422, "upload/preview", ambiguous).asString().contains("--dates"));
      Map<String, Object> chosen =
          Map.of(
              "id",
              "u",
              "options",
              List.of(
                  "--skip=1 --dates=dmy --decimal=comma --text=zip --key=id --delimiter=; --strict"
                      .split(" ", -1)));
      JsonNode preview = post(200, "upload/preview", chosen).get(0);
      assertEquals("prices", preview.get("table").asString());
      assertEquals("date", preview.at("/columns/1/type").asString());
      assertEquals("text", preview.at("/columns/3/type").asString());
      assertEquals("[[null]]", rows("SELECT to_regclass('prices')"));
      assertEquals(1, post(200, "upload/load", chosen).at("/tables/0/loaded").asInt());
      assertEquals("[[\"1\",\"2026-02-01\",\"2.5\",\"1234\"]]", rows("TABLE prices"));
      assertFalse(post(200, "upload/load", chosen).get("error").isNull());

      upload("numbers.parquet", Files.readAllBytes(parquet));
      rows("CREATE DATABASE other");
      post(200, "upload/load", Map.of("id", "u", "database", "other"));
      assertEquals("[[\"7\"]]", rows("USE other; TABLE numbers"));
      post(200, "upload/close", Map.of("id", "u"));
      post(410, "upload/load", Map.of("id", "u"));
    }
  }

  private WorkbenchOffer offer(
      InputStream in, boolean terminal, ByteArrayOutputStream out, Interruption interruption) {
    Streams streams = new Streams(in, out, out, terminal, terminal, terminal, 80, Map.of());
    return new WorkbenchOffer(new Console(streams, interruption), temporary);
  }

  @Test
  void the_quick_start_serves_only_after_a_yes_at_a_terminal() {
    for (String answer : List.of("n\n", "", "y\n")) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      InputStream in = new ByteArrayInputStream(answer.getBytes(UTF_8));
      offer(in, !answer.equals("y\n"), out, new Interruption()).offer();
      assertFalse(out.toString(UTF_8).contains("http://"));
    }
    Ran.varve("-d", temporary.toString(), "sql", "CREATE TABLE seen AS SELECT 'mug' AS note");
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Interruption interruption = new Interruption();
    CompletableFuture<Void> serving =
        CompletableFuture.runAsync(
            offer(new ByteArrayInputStream(new byte[] {'\n'}), true, out, interruption)::offer,
            task -> new Thread(task).start());
    try {
      Matcher url = Pattern.compile(":(\\d+)/#sql\\?table=telemetry").matcher("");
      while (!url.reset(out.toString(UTF_8)).find() && !serving.isDone()) {
        LockSupport.parkNanos(10_000_000);
      }
      port = Integer.parseInt(url.group(1));
      assertEquals("[[\"mug\"]]", rows("TABLE seen"));
    } finally {
      interruption.ask();
      serving.join();
    }
  }
}
