package dev.varve.sql.function.textsearch;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.WorkMeter;
import dev.varve.sql.type.textsearch.LegacyCrc;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;

/// The trigrams of `pg_trgm`. Each word is put in lower case between two spaces and one. A trigram
/// is three bytes: its characters if they are ASCII, and otherwise part of their checksum.
public final class Trigrams {
  private int[] codes = new int[16];
  private int count;

  /// The indexes of the trigrams that start a word.
  private final BitSet wordStarts = new BitSet();

  private Trigrams() {}

  private static Trigrams inOrder(String text) {
    Trigrams all = new Trigrams();
    Characters in = new Characters(text);
    IntPredicate gap = c -> !Characters.isAlphanumeric(c);
    for (int at = in.skip(0, gap); at < text.length(); ) {
      int end = in.skip(at, Characters::isAlphanumeric);
      all.wordStarts.set(all.count);
      all.add("  " + text.substring(at, end) + " ");
      at = in.skip(end, gap);
    }
    return all;
  }

  private void add(String padded) {
    WorkMeter.spend(16L * padded.length());
    int first = 0;
    int second = 0;
    for (int at = 0; at < padded.length(); at += Character.charCount(padded.codePointAt(at))) {
      int third = Character.toLowerCase(padded.codePointAt(at));
      if (first != 0) {
        codes = count < codes.length ? codes : Arrays.copyOf(codes, 2 * count);
        codes[count++] =
            (first | second | third) < 0x80
                ? first << 16 | second << 8 | third
                : Integer.reverseBytes(
                        LegacyCrc.of(
                            new String(new int[] {first, second, third}, 0, 3).getBytes(UTF_8)))
                    >>> 8;
      }
      first = second;
      second = third;
    }
  }

  private int[] distinct() {
    int[] sorted = Arrays.copyOf(codes, count);
    Arrays.sort(sorted);
    int kept = 0;
    for (int code : sorted) {
      if (kept == 0 || sorted[kept - 1] != code) {
        sorted[kept++] = code;
      }
    }
    return Arrays.copyOf(sorted, kept);
  }

  /// Returns the distinct trigrams of a text in ascending order.
  public static int[] of(String text) {
    return inOrder(text).distinct();
  }

  /// Returns trigrams that every text has which matches a `LIKE` or `ILIKE` pattern.
  public static int[] ofPattern(String pattern) {
    Trigrams all = new Trigrams();
    StringBuilder word = new StringBuilder("  ");
    for (int at = 0; at < pattern.length(); at += Character.charCount(pattern.codePointAt(at))) {
      boolean escaped = pattern.charAt(at) == '\\' && at + 1 < pattern.length();
      at += escaped ? 1 : 0;
      int c = pattern.codePointAt(at);
      if (Characters.isAlphanumeric(c)) {
        word.appendCodePoint(c);
      } else {
        String padding = !escaped && (c == '%' || c == '_') ? "" : " ";
        all.addUnlessBlank(word + padding);
        word = new StringBuilder(padding + padding);
      }
    }
    all.addUnlessBlank(word + " ");
    return all.distinct();
  }

  private void addUnlessBlank(String padded) {
    if (!padded.isBlank()) {
      add(padded);
    }
  }

  /// Evaluates `show_trgm`, which orders by signed bytes.
  public static List<String> show(String text) {
    return Arrays.stream(of(text))
        .boxed()
        .sorted(Comparator.comparingInt(code -> code ^ 0x80_8080))
        .map(
            code -> {
              String letters =
                  new String(new int[] {code >> 16, code >> 8 & 0xff, code & 0xff}, 0, 3);
              return letters.chars().allMatch(c -> c == ' ' || Characters.isAsciiAlphanumeric(c))
                  ? letters
                  : "0x%06x".formatted(code);
            })
        .toList();
  }

  private static float jaccard(int shared, int a, int b) {
    return shared == 0 ? 0 : (float) shared / (a + b - shared);
  }

  /// Returns the share of all trigrams that both texts have.
  public static float similarity(String a, String b) {
    int[] left = of(a);
    int[] right = of(b);
    int shared = 0;
    for (int code : left) {
      shared += Arrays.binarySearch(right, code) >= 0 ? 1 : 0;
    }
    return jaccard(shared, left.length, right.length);
  }

  /// Returns the greatest similarity between a query and a run of a text's trigrams. As in
  /// PostgreSQL, the run's start only moves forward, to where it is best for the current end.
  ///
  /// @param strict whether the run consists of whole words
  public static float wordSimilarity(String query, String text, boolean strict) {
    int[] wanted = of(query);
    Trigrams all = inOrder(text);
    int[] distinct = all.distinct();
    int[] ids = new int[all.count];
    Arrays.setAll(ids, i -> Arrays.binarySearch(distinct, all.codes[i]));
    int[] isWanted = new int[distinct.length];
    Arrays.setAll(isWanted, id -> Arrays.binarySearch(wanted, distinct[id]) >= 0 ? 1 : 0);
    int[] lastSeen = new int[distinct.length];
    Arrays.fill(lastSeen, -1);
    float best = 0;
    int start = 0;
    int size = 0;
    int shared = 0;
    for (int end = 0; end < ids.length; end++) {
      if (lastSeen[ids[end]] < start) {
        size++;
        shared += isWanted[ids[end]];
      }
      lastSeen[ids[end]] = end;
      if (strict ? end + 1 == ids.length || all.wordStarts.get(end + 1) : isWanted[ids[end]] == 1) {
        WorkMeter.spend(4L * (end - start + 1));
        float here = -1;
        for (int from = start, left = size, common = shared; from <= end; from++) {
          if ((!strict || all.wordStarts.get(from))
              && jaccard(common, wanted.length, left) > here) {
            here = jaccard(common, wanted.length, left);
            start = from;
            size = left;
            shared = common;
          }
          if (lastSeen[ids[from]] == from) {
            left--;
            common -= isWanted[ids[from]];
          }
        }
        best = Math.max(best, here);
      }
    }
    return best;
  }
}
