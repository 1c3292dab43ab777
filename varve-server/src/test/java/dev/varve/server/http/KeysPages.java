package dev.varve.server.http;

import static dev.varve.server.http.Browser.MARKUP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.varve.kv.Keyspace;
import dev.varve.server.TestClient;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Browses and edits keys, and runs commands, in a browser.
abstract class KeysPages {
  private Workbench workbench;
  private TestClient redis;

  @BeforeEach
  void start(Workbench shared) {
    workbench = shared;
    redis = workbench.redis;
    redis.call("flushall");
  }

  private Browser openKeys() {
    Browser browser = workbench.open("keys");
    browser.find("#source option").click();
    return browser;
  }

  @Test
  void collections_are_grouped_shown_and_edited() {
    for (String line :
        List.of(
            "hset app:hash f #",
            "rpush app:list # b #",
            "sadd app:set #",
            "zadd app:zset 1 #",
            "xadd app:stream * f #")) {
      redis.call(line.replace("#", MARKUP));
    }
    Browser browser = openKeys();
    browser.awaitText("#key-tree", "app: 5 hash hash list list set set stream stream zset zset");
    for (String type : List.of("stream", "set", "hash")) {
      browser.click(type);
      browser.awaitText("#value", "app:" + type + " " + type);
      browser.awaitText("#value", MARKUP);
    }
    browser.click("Edit");
    browser.enter("Field", "renamed");
    browser.submit("Save");
    redis.expect("hget app:hash renamed", redis.call("echo " + MARKUP));
    redis.expect("hlen app:hash", "1");

    browser.click("zset");
    browser.awaitText("#value", "Score");
    browser.click("Edit");
    browser.enter("Member", "other");
    browser.enter("Score", "many\n");
    browser.awaitText("dialog", "not a valid float");
    redis.expect("zcard app:zset", "1");
    browser.submit("Cancel");

    browser.click("list");
    browser.awaitText("#value", "3 elements");
    browser.find("#value tr:last-child .link:last-child").click();
    browser.submit("Delete");
    browser.awaitText("#value", "2 elements");
    redis.expect("lindex app:list -1", redis.call("echo b"));
  }

  @Test
  void a_string_is_created_formatted_edited_renamed_and_deleted() {
    Browser browser = openKeys();
    browser.awaitText("#key-tree", "No keys");
    browser.click("New key");
    browser.enter("Name", MARKUP);
    browser.enter("Value", "{\"id\":9007199254740993,\"é\":[1,2]}");
    browser.submit("Create");
    browser.awaitText("#value", "{ \"id\": 9007199254740993, \"é\": [1, 2] }");
    browser.click("Expiry");
    browser.enter("Seconds from now; empty for never", "7200\n");
    browser.awaitText("#value", "expires in");
    browser.click("Edit");
    browser.enter("Value", "changed");
    browser.submit("Save");
    browser.awaitText("#value", "changed");
    browser.click("Rename");
    browser.enter("Name", "moved\n");
    browser.awaitText("#value", "moved string");
    assertNotEquals("-1", redis.call("ttl moved"));
    browser.awaitTrue("!document.querySelector('dialog')");
    browser.click("Delete");
    browser.submit("Delete");
    redis.expect("dbsize", "0");
  }

  @Test
  void editing_an_entry_of_a_keyspace_keeps_its_bytes() {
    Keyspace plain = workbench.varve.store.keyspace("<b>plain");
    byte[] key = {-1, '"'};
    plain.put(key, "a\r\n\\x41ü".getBytes(UTF_8));
    Browser browser = workbench.open("overview");
    browser.click("<b>plain");
    browser.click("\\xff\"");
    browser.click("Edit");
    browser.find("dialog textarea").sendKeys("\\x00");
    browser.submit("Save");
    assertArrayEquals("a\r\n\\x41ü\0".getBytes(UTF_8), plain.get(key));
  }

  @Test
  void the_console_runs_commands() {
    Browser browser = workbench.open("console");
    browser.enter("Command", "multi\nincrby n 9007199254740993\necho " + MARKUP + "\nexec\n");
    browser.awaitText("#output", "1) (integer) 9007199254740993 2) \"" + MARKUP);
    browser.enter("Command", "hlen n\n");
    browser.awaitText("#output", "(error) WRONGTYPE");
    assertEquals("1", redis.call("dbsize"));
  }
}
