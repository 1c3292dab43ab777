package dev.varve.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.sql.type.Casts;
import dev.varve.testing.OutsideData;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.apache.lucene.util.VectorUtil;

/// Readers for public data sets, and measures of result quality.
public final class Datasets {
  /// Ranks the SciFact abstracts in table `t` for one query.
  static final String SEARCH =
      "SELECT id, MATCH(s) AGAINST(?1) AS score FROM t WHERE MATCH(s) AGAINST(?1) ORDER BY score"
          + " DESC LIMIT 10";

  private Datasets() {}

  static Path shared(String name) {
    return OutsideData.path("data", name);
  }

  public static float[] gaussian(Random random, int dimensions) {
    return Casts.vector(dimensions, _ -> random.nextGaussian());
  }

  public static double recall(List<Long> found, List<Long> exact) {
    return exact.isEmpty()
        ? 1
        : (double) exact.stream().filter(found::contains).count() / exact.size();
  }

  /// Reads vectors of unsigned bytes, skipping a header before the first and before each.
  static List<float[]> vectors(Path file, int fileHeader, int rowHeader, int dimensions)
      throws IOException {
    byte[] bytes = read(file);
    List<float[]> vectors = new ArrayList<>();
    for (int at = fileHeader + rowHeader; at < bytes.length; at += rowHeader + dimensions) {
      int first = at;
      vectors.add(Casts.vector(dimensions, i -> bytes[first + i] & 0xff));
    }
    return vectors;
  }

  private static byte[] read(Path file) throws IOException {
    try (InputStream in =
        file.toString().endsWith(".gz")
            ? new GZIPInputStream(Files.newInputStream(file))
            : Files.newInputStream(file)) {
      return in.readAllBytes();
    }
  }

  /// Finds the ten nearest allowed positions by brute force.
  public static List<Long> nearest(List<float[]> base, float[] query, IntPredicate allowed) {
    return IntStream.range(0, base.size())
        .filter(allowed)
        .mapToLong(i ->
            (long) Float.floatToIntBits(VectorUtil.squareDistance(base.get(i), query)) << 32 | i)
        .sorted()
        .limit(10)
        .mapToObj(packed -> packed & 0xffffffffL)
        .toList();
  }

  /// Returns the SciFact abstracts or queries by id, with any title before the text.
  static Map<Long, String> sciFact(String file) throws IOException {
    Map<Long, String> texts = new LinkedHashMap<>();
    try (Sql sql = new Sql()) {
      new String(read(shared("scifact/" + file)), UTF_8)
          .lines()
          .forEach(line -> {
            List<Object> row =
                sql.rows(
                        "SELECT (j ->> '_id')::bigint, concat_ws(' ', j ->> 'title', j ->>"
                            + " 'text') FROM (SELECT ?::json AS j) x",
                        line)
                    .getFirst();
            texts.put((Long) row.get(0), (String) row.get(1));
          });
    }
    return texts;
  }

  /// Returns the mean nDCG@10 on SciFact's test queries.
  static double ndcg(Function<String, List<Long>> search) throws IOException {
    List<String> judgements = Files.readAllLines(shared("scifact/qrels-test.tsv"));
    return sciFact("queries-test.jsonl").entrySet().stream()
        .mapToDouble(query -> {
          List<Long> relevant =
              judgements.stream()
                  .filter(line -> line.startsWith(query.getKey() + "\t"))
                  .map(line -> Long.valueOf(line.split("\t", -1)[1]))
                  .toList();
          return gain(search.apply(query.getValue()), relevant) / gain(relevant, relevant);
        })
        .average()
        .orElseThrow();
  }

  private static double gain(List<Long> found, List<Long> relevant) {
    return IntStream.range(0, Math.min(10, found.size()))
        .filter(i -> relevant.contains(found.get(i)))
        .mapToDouble(i -> 1 / Math.log(i + 2))
        .sum();
  }
}
