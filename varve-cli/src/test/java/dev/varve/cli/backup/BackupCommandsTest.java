package dev.varve.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.cli.Ran;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `checkpoint`, `backup`, `backups`, `restore` and `prune`, and what can go wrong.
final class BackupCommandsTest {
  @TempDir private Path temporary;

  private String text(String name) {
    return temporary.resolve(name).toString();
  }

  private static Ran ok(String... arguments) {
    Ran ran = Ran.varve(arguments);
    assertEquals(0, ran.code(), ran.toString());
    return ran;
  }

  private static void says(int code, String what, Ran ran) {
    assertEquals(code, ran.code(), ran.toString());
    assertTrue(ran.err().contains(what), ran.toString());
    assertFalse(ran.err().contains("\tat "), ran.toString());
  }

  private void put(String value) {
    ok("-d", text("store"), "put", "-k", "k", "--engine", "lsm", "a", value);
  }

  private String valueIn(String store) {
    return ok("-d", text(store), "get", "-k", "k", "a").text().strip();
  }

  @Test
  void the_archived_log_restores_the_state_before_a_mistake() {
    put("one");
    ok("-d", text("store"), "backup", "--log", text("backups"));
    put("two");
    String time =
        OffsetDateTime.now(ZoneOffset.ofHours(2)).toLocalDateTime().toString().replace('T', ' ')
            + "+02";
    put("mistake");
    ok("-d", text("store"), "backup", "--log", text("backups"));
    assertTrue(ok("backups", text("backups")).lines().get(2).contains("+ log"));
    assertEquals("", ok("-d", text("a"), "restore", text("backups"), "--to-time", time).err());
    assertEquals("two", valueIn("a"));
    says(3, "--or-earlier", restore("--to-time", "2999-01-01T00:00Z"));
    assertFalse(Files.exists(temporary.resolve("to")));
    says(
        0,
        "the log after that is not in",
        Ran.varve(
            "-d",
            text("b"),
            "restore",
            text("backups"),
            "--to-time",
            "2999-01-01T00:00Z",
            "--or-earlier"));
    assertEquals("mistake", valueIn("b"));
    says(2, "either", Ran.varve("-d", text("store"), "backup", "--log", "--full", text("backups")));
  }

  @Test
  void a_store_comes_back_as_it_was() {
    put("one");
    String first = ok("-d", text("store"), "backup", text("backups")).text();
    assertTrue(first.startsWith("backup 1 as of commit 2: "), first);
    put("two");
    ok("-d", text("store"), "backup", "--full", text("backups"));
    put("three");
    ok("-d", text("store"), "backup", text("backups"));
    List<String> listed = ok("backups", text("backups")).lines();
    assertEquals(4, listed.size(), listed.toString());
    ok("-d", text("a"), "restore", text("backups"));
    assertEquals("three", valueIn("a"));
    ok("-d", text("b"), "restore", text("backups"), "--backup", "1");
    assertEquals("one", valueIn("b"));
    ok("-d", text("c"), "restore", text("backups"), "--to-commit", "3");
    assertEquals("two", valueIn("c"));
    ok(
        "-d",
        text("d"),
        "restore",
        text("backups"),
        "--to-time",
        "2999-01-01T00:00",
        "--or-earlier");
    assertEquals("three", valueIn("d"));
    assertEquals(
        "kept 2", ok("prune", "--last", "2", text("backups")).text().strip().split("; ", -1)[1]);
    ok("backups", "--check", text("backups"));
    ok("-d", text("store"), "checkpoint", text("e"));
    assertEquals("three", valueIn("e"));
  }

  @Test
  void each_commit_in_between_comes_back() {
    for (String value : new String[] {"one", "two", "three", "four"}) {
      put(value);
      if (value.equals("one") || value.equals("four")) {
        ok("-d", text("store"), "backup", "--every-commit", text("backups"));
      }
    }
    Ran restored = ok("-d", text("a"), "restore", text("backups"), "--to-commit", "4");
    assertTrue(restored.text().startsWith("restored backup 1 as of commit 4: "), restored.text());
    assertEquals("three", valueIn("a"));
  }

  @Test
  void what_cannot_be_done_is_said() throws IOException {
    put("one");
    says(3, "there are no backups in", Ran.varve("backups", text("missing")));
    says(3, "is not a backup directory", Ran.varve("backups", text("store")));
    says(3, "is not a backup directory", Ran.varve("-d", text("store"), "backup", text("store")));
    says(2, "is not empty", Ran.varve("-d", text("store"), "checkpoint", text("store")));
    ok("-d", text("store"), "backup", text("backups"));
    says(2, "is not empty", Ran.varve("-d", text("store"), "restore", text("backups")));
    says(2, "no target specified", Ran.varve("restore", text("backups")));
    says(3, "no backup 7", restore("--backup", "7"));
    says(3, "no backup of commit 1,", restore("--to-commit", "1"));
    says(3, "no backup as old as", restore("--to-time", "1999-01-01T00:00:00Z"));
    says(2, "expected a time", restore("--to-time", "yesterday"));
    says(2, "the backups to keep", Ran.varve("prune", text("backups")));
    says(2, "at least 1", Ran.varve("prune", "--last", "0", text("backups")));
    try (Stream<Path> files = Files.list(temporary.resolve("backups"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".data")).toList()) {
        Files.write(file, new byte[1000]);
      }
    }
    Ran check = Ran.varve("backups", "--check", text("backups"));
    assertEquals(3, check.code(), check.toString());
    assertTrue(check.text().contains("CORRUPT"), check.toString());
    says(3, "is corrupt", restore("--backup", "1"));
    assertFalse(Files.exists(temporary.resolve("to").resolve("CATALOG")));
  }

  private Ran restore(String option, String value) {
    return Ran.varve("-d", text("to"), "restore", text("backups"), option, value);
  }

  @Test
  @Tag("slow")
  void the_history_of_a_drill_is_named_chosen_and_dropped() {
    String backups = text("backups");
    put("one");
    ok("-d", text("store"), "backup", backups);
    ok("-d", text("drill"), "restore", backups);
    put("two");
    ok("-d", text("drill"), "put", "-k", "k", "a", "trial");
    ok("-d", text("drill"), "backup", backups);
    ok("-d", text("store"), "backup", backups);
    assertTrue(
        ok("backups", backups).text().contains("history 2 (forked from history 1 after commit 2)"));
    says(2, "--history", Ran.varve("-d", text("a"), "restore", backups));
    ok("-d", text("a"), "restore", backups, "--history", "2");
    assertEquals("trial", valueIn("a"));
    says(2, "excludes", Ran.varve("prune", backups, "--drop-history", "2", "--last", "1"));
    assertTrue(ok("backups", backups, "--retire", "1").text().contains("; retired"));
    ok("-d", text("recovered"), "restore", backups);
    assertEquals("trial", valueIn("recovered"));
    ok("prune", backups, "--history", "2", "--last", "9");
    ok("prune", backups, "--drop-history", "2");
    ok("-d", text("b"), "restore", backups);
    assertEquals("two", valueIn("b"));
    String bookmark =
        ok("-d", text("store"), "changes", "--bookmarks").lines().getLast().split("\t", 2)[0];
    ok("-d", text("b"), "changes", "--after-bookmark", bookmark);
    says(
        3,
        "another history",
        Ran.varve("-d", text("drill"), "changes", "--after-bookmark", bookmark));
    says(3, "confirm-fork", Ran.varve("-d", text("drill"), "changes", "--after", "3"));
    ok("-d", text("drill"), "consumers", "confirm-fork");
    ok("-d", text("drill"), "changes", "--after", "3");
    says(2, "expected a bookmark", Ran.varve("-d", text("b"), "changes", "--after-bookmark", "3"));
  }
}
