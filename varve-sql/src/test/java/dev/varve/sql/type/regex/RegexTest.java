package dev.varve.sql.type.regex;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlState;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CancellationException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class RegexTest {
  private static class Unlimited implements Regex.Guard {
    @Override
    public void checkCancelled() {}

    @Override
    public void chargeScratch(long bytes) {}
  }

  private static final Regex.Guard GUARD = new Unlimited();

  private static Regex compile(String pattern) {
    return Regex.compile(pattern, Flags.DEFAULT, GUARD);
  }

  private static String random(Random random, int count, String... parts) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < count; i++) {
      text.append(parts[random.nextInt(parts.length)]);
    }
    return text.toString();
  }

  @Test
  void a_repeated_group_needs_no_stack() {
    int n = 100_000;
    String text = "ab".repeat(n / 2);
    assertArrayEquals(new int[] {0, n, n - 1, n}, compile("^(a|b)*$").find(text, 0, true, GUARD));
    assertTrue(compile("^(ab)(\\1)*$").test(text, GUARD));
  }

  @Test
  void nested_quantifiers_do_not_backtrack() {
    assertFalse(compile("^(a+)+(a|aa)*b").test("a".repeat(10_000), GUARD));
  }

  @Test
  void matching_continues_when_the_state_cache_is_full() {
    String text = random(new Random(1), 20_000, "a", "b");
    assertArrayEquals(
        new int[] {0, text.lastIndexOf('a', text.length() - 15) + 15},
        compile("[ab]*a[ab]{14}").find(text, 0, false, GUARD));
  }

  @Test
  void a_slow_match_can_be_cancelled() {
    Regex.Guard cancelled =
        new Unlimited() {
          @Override
          public void checkCancelled() {
            throw new CancellationException();
          }
        };
    for (String pattern : List.of("(a*)(a*)(a*)\\1\\2\\3b", "***java:(?<x>a*)a*a*a*a*c")) {
      assertThrows(
          CancellationException.class,
          () -> compile(pattern).test("a".repeat(2001) + "b", cancelled));
    }
  }

  @Test
  void an_oversized_pattern_is_rejected() {
    for (String pattern :
        List.of(
            "((a{255}){255}){255}", "((((){255}){255}){255})", "(".repeat(101) + ")".repeat(101))) {
      assertEquals(
          SqlState.INVALID_REGULAR_EXPRESSION,
          assertThrows(SqlException.class, () -> compile(pattern)).state());
    }
  }

  @Test
  void the_syntax_of_java_needs_its_prefix() {
    for (String pattern :
        List.of(
            "\\Q1+1\\E", "(?<n>1)\\+\\k<n>", "\\d++\\z", "(?i:ÄB|b)\\h", "[\\w-.]", "b{1,300}")) {
      assertThrows(SqlException.class, () -> compile(pattern), pattern);
      assertTrue(compile("***java:" + pattern).test("äb 1+1", GUARD), pattern);
    }
  }

  @Test
  void a_property_matches_what_it_matches_in_java() {
    Random random = new Random(3);
    for (int i = 0; i < 2000; i++) {
      String pattern =
          random(random, 3, "\\p{L}", "\\P{Lu}+", "[\\p{N}a]", "[^\\p{IsGreek}]?", "\\p{Zs}*", "b");
      String text = random(random, 5, "a", "b", "Ä", "7", " ", "λ", "𝐀", "-");
      assertEquals(
          Pattern.matches(pattern, text),
          compile("^" + pattern + "$").test(text, GUARD),
          pattern + " on " + text);
    }
  }

  @Test
  void a_damaged_property_is_an_invalid_pattern() {
    Random random = new Random(4);
    for (int i = 0; i < 3000; i++) {
      String pattern =
          random(random, 6, "\\p", "\\P", "{", "}", "L", "[", "]", "-", "Is", "=", "\\");
      try {
        compile(pattern).test("L-{", GUARD);
      } catch (SqlException e) {
        assertEquals(SqlState.INVALID_REGULAR_EXPRESSION, e.state(), pattern);
      }
    }
  }

  @Test
  void the_match_is_the_leftmost_and_longest_that_java_finds() {
    Random random = new Random(2);
    for (int i = 0; i < 1000; i++) {
      String pattern =
          random(
              random,
              4,
              "a",
              "b*",
              "(a|ab)",
              "(b|c)+",
              "[^a]?",
              "(?=b)",
              "(?<!a)",
              "(a*b){0,2}",
              "a|",
              ".");
      String text = random(random, 8, "a", "b", "c");
      Matcher java = Pattern.compile(pattern).matcher(text).useTransparentBounds(true);
      int[] expected = null;
      for (int start = 0; expected == null && start <= text.length(); start++) {
        for (int end = start; end <= text.length(); end++) {
          expected = java.region(start, end).matches() ? new int[] {start, end} : expected;
        }
      }
      assertArrayEquals(
          expected, compile(pattern).find(text, 0, false, GUARD), pattern + " " + text);
    }
  }

  @Test
  void random_patterns_match_or_are_rejected() {
    Random random = new Random(3);
    String[] parts = "( ) (?: (?<= [ ] [: :] [. ^ $ * + ? { } , 2 \\ | - a m x u 😀 # .".split(" ");
    for (int i = 0; i < 10_000; i++) {
      String pattern = random(random, 1 + random.nextInt(8), parts);
      try {
        Regex.compile(pattern, Flags.of(random(random, 1, "", "", "x", "b", "e", "i")), GUARD)
            .find("a😀2 m\na", 0, true, GUARD);
      } catch (SqlException e) {
        assertEquals(SqlState.INVALID_REGULAR_EXPRESSION, e.state(), pattern);
      }
    }
  }
}
