package dev.varve.server.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.varve.kv.Keyspace;
import dev.varve.server.TestClient;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// An edit on the Keys page changes only what the page showed.
abstract class KeyEdits {
  private Workbench workbench;
  private Browser browser;
  private TestClient redis;

  @BeforeEach
  void start(Workbench shared) {
    workbench = shared;
    browser = shared.browser;
    redis = shared.redis;
  }

  /// Shows the key `item` as these commands create it.
  private void show(String... commands) {
    redis.call("flushall");
    List.of(commands).forEach(redis::call);
    browser.script("document.getElementById('value')?.replaceChildren()");
    workbench.open("keys");
    browser.awaitText("#value", "Choose a key");
    browser.find("#source option").click();
    browser.click("item");
    browser.awaitText("#value", "Refresh");
  }

  private void assertRejected(String verb, String problem) {
    String before = redis.call("dump item");
    browser.click(verb);
    browser.awaitText("dialog", problem);
    assertEquals(before, redis.call("dump item"));
    browser.submit("Cancel");
  }

  @Test
  void a_name_that_exists_is_not_replaced() {
    for (String line :
        List.of(
            "hset item a 1 b 2;Field;field",
            "sadd item a b;Member;member",
            "zadd item 1 a 2 b;Member;member")) {
      String[] parts = line.split(";", -1);
      show(parts[0]);
      String other = browser.text("#value tbody tr:last-child td:first-child");
      for (String action : List.of("Edit", "Add " + parts[2])) {
        browser.click(action);
        browser.enter(parts[1], other);
        if (line.startsWith("zadd")) {
          browser.enter("Score", "5");
        }
        assertRejected("Save", "exists");
      }
    }
  }

  @Test
  void a_newer_value_is_not_overwritten_or_deleted() {
    for (String line :
        List.of(
            "set item old;set item new",
            "json.set item $ 1;json.set item $ 2",
            "hset item f old;hset item f new",
            "rpush item old;lpush item new",
            "sadd item old;sadd item new;srem item old",
            "zadd item 1 m;zadd item 2 m")) {
      String[] commands = line.split(";", -1);
      show(commands[0]);
      List.of(commands).subList(1, commands.length).forEach(redis::call);
      browser.click("Edit");
      assertRejected("Save", "has changed");
      if (!line.contains("set item old") && !line.startsWith("json")) {
        browser.find("#value td .link:last-child").click();
        assertRejected("Delete", "has changed");
      }
    }
  }

  @Test
  void a_key_that_is_gone_is_not_revived() {
    show("hset item f v");
    redis.call("del item");
    for (String action : List.of("Edit", "Add field", "Expiry")) {
      browser.click(action);
      assertRejected("Save", "no longer exists");
    }
  }

  @Test
  void a_field_keeps_its_expiry_when_it_is_changed_or_renamed() {
    show("hset item f v", "hexpire item 9000 fields 1 f", "expire item 9999");
    String expiry = redis.call("hpexpiretime item fields 1 f");
    String keyExpiry = redis.call("pexpiretime item");
    for (String name : List.of("f", "g")) {
      browser.click("Edit");
      browser.enter("Field", name);
      browser.enter("Value", "value of " + name);
      browser.submit("Save");
      browser.awaitText("#value", "value of " + name);
      redis.expect("hpexpiretime item fields 1 " + name, expiry);
      redis.expect("pexpiretime item", keyExpiry);
    }
  }

  @Test
  void a_newer_entry_of_a_keyspace_is_not_overwritten() {
    Keyspace plain = workbench.varve.store.keyspace("edited");
    byte[] key = "entry".getBytes(UTF_8);
    plain.put(key, new byte[] {'1'});
    workbench.open("overview").click("edited");
    browser.click("entry");
    browser.click("Edit");
    plain.put(key, new byte[] {'2'});
    assertRejected("Save", "has changed");
    assertArrayEquals(new byte[] {'2'}, plain.get(key));
  }

  @Test
  void every_element_of_a_collection_with_large_ones_can_be_reached() {
    for (String command :
        List.of(
            "hset item %d #",
            "sadd item %d#", "zadd item 1 %d#", "rpush item %d#", "xadd item * %d #")) {
      String[] commands = new String[100];
      for (int i = 0; i < commands.length; i++) {
        commands[i] = command.formatted(i).replace("#", "x".repeat(3000));
      }
      show(commands);
      browser.awaitTrue(
          "[...document.querySelectorAll('#value button')].find((b) => b.textContent === 'Load"
              + " more')?.click() || document.querySelectorAll('#value tbody tr').length === 100");
      assertEquals(false, browser.script("return value.textContent.includes('more)')"), command);
    }
  }
}
