package dev.varve.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.varve.kv.UsageException;
import dev.varve.testing.Samples;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// Random tables are read whole, and their totals are never read as data.
final class SummaryRowsTest {
  private static final int ASKED = -1;
  private static final List<String> NAMES =
      List.of(
          "gear",
          "belt",
          "pin",
          "washer",
          "hex nut",
          "Ada",
          "Zoë",
          "Total Recall",
          "summer",
          "mean machine",
          "3M");

  private enum Kind {
    ID,
    NAME,
    DATE,
    SMALL,
    LARGE,
    PRICE,
    THREE_DECIMALS,
    SIGNED;

    String cell(Random random, int row) {
      return switch (this) {
        case ID -> String.valueOf(row + 1);
        case NAME -> NAMES.get(random.nextInt(NAMES.size()));
        case DATE -> "2026-03-" + random.nextInt(10, 29);
        case SMALL -> String.valueOf(random.nextInt(1, 10));
        case LARGE -> String.valueOf(random.nextInt(1, 100_000));
        case PRICE -> BigDecimal.valueOf(random.nextInt(1, 100_000), 2).toString();
        case THREE_DECIMALS -> BigDecimal.valueOf(random.nextInt(1000, 100_000), 3).toString();
        case SIGNED -> String.valueOf(random.nextInt(-9, 10));
      };
    }

    boolean isSummed() {
      return compareTo(SMALL) >= 0;
    }
  }

  private static List<Kind> columns(Random random) {
    List<Kind> kinds = new ArrayList<>(List.of(random.nextBoolean() ? Kind.ID : Kind.NAME));
    for (int i = random.nextInt(4); i > 0; i--) {
      kinds.add(Kind.values()[random.nextInt(1, Kind.values().length)]);
    }
    kinds.add(
        List.of(Kind.SMALL, Kind.LARGE, Kind.PRICE, Kind.THREE_DECIMALS).get(random.nextInt(4)));
    return kinds;
  }

  private static List<List<String>> rows(
      Random random, List<Kind> kinds, int count, double blanks) {
    List<List<String>> rows = new ArrayList<>();
    for (int row = 0; row < count; row++) {
      List<String> cells = new ArrayList<>();
      for (Kind kind : kinds) {
        cells.add(!cells.isEmpty() && random.nextDouble() < blanks ? "" : kind.cell(random, row));
      }
      rows.add(cells);
    }
    return rows;
  }

  private static String sum(List<List<String>> rows, int column) {
    return rows.stream()
        .map(row -> new BigDecimal(row.get(column)))
        .reduce(BigDecimal.ZERO, BigDecimal::add)
        .toString();
  }

  private static List<String> total(List<List<String>> rows, List<Kind> kinds, String label) {
    return IntStream.range(0, kinds.size())
        .mapToObj(i -> i == 0 ? label : kinds.get(i).isSummed() ? sum(rows, i) : "")
        .toList();
  }

  private static String csv(List<Kind> kinds, List<List<String>> rows) {
    return IntStream.range(0, kinds.size())
            .mapToObj(i -> "col_" + (char) ('a' + i))
            .collect(Collectors.joining(",", "", "\n"))
        + rows.stream().map(row -> String.join(",", row) + "\n").collect(Collectors.joining());
  }

  private static int count(String csv) throws IOException {
    try {
      RecordReader reader =
          RecordReader.csv(
              new ByteArrayInputStream(csv.getBytes(UTF_8)),
              ',',
              ReadOptions.DEFAULTS,
              List.of(),
              _ -> {});
      int count = 0;
      while (reader.next() != null) {
        count++;
      }
      return count;
    } catch (UsageException _) {
      return ASKED;
    }
  }

  @Test
  void ordinary_tables_are_read_whole() throws IOException {
    for (int seed = 0; seed < Samples.size(300, 3000); seed++) {
      Random random = new Random(seed);
      List<Kind> kinds = columns(random);
      List<List<String>> rows = rows(random, kinds, random.nextInt(1, 30), seed % 3 == 0 ? 0.1 : 0);
      assertEquals(rows.size(), count(csv(kinds, rows)), csv(kinds, rows));
    }
  }

  @Test
  void a_last_row_that_resembles_the_others_may_be_their_sum() throws IOException {
    for (int seed = 0; seed < Samples.size(100, 3000); seed++) {
      Random random = new Random(seed);
      List<Kind> kinds =
          List.of(
              seed % 2 == 0 ? Kind.ID : Kind.DATE,
              Kind.NAME,
              seed % 3 == 0 ? Kind.SMALL : Kind.PRICE);
      List<List<String>> rows = rows(random, kinds, random.nextInt(3, 20), 0);
      rows.getLast().set(1, "bolt");
      rows.getLast().set(2, sum(rows.subList(0, rows.size() - 1), 2));
      assertEquals(rows.size(), count(csv(kinds, rows)), csv(kinds, rows));
    }
  }

  @Test
  void totals_are_never_data() throws IOException {
    List<String> labels = List.of("Total", "Gesamt", "Razem", "合計", "Total 2026", "");
    for (int seed = 0; seed < Samples.size(300, 3000); seed++) {
      Random random = new Random(seed);
      List<Kind> kinds = columns(random);
      String label = labels.get(seed % labels.size());
      List<List<String>> data = new ArrayList<>();
      List<List<String>> rows = new ArrayList<>();
      int groups = random.nextInt(1, 4);
      for (int group = 0; group < groups; group++) {
        List<List<String>> part = rows(random, kinds, random.nextInt(3, 9), 0);
        data.addAll(part);
        rows.addAll(part);
        if (groups > 1) {
          rows.add(total(part, kinds, label));
        }
      }
      rows.add(total(data, kinds, label));
      int count = count(csv(kinds, rows));
      assertTrue(count == ASKED || count == data.size(), count + " " + csv(kinds, rows));
    }
  }

  @Test
  void scrambled_tables_cause_no_internal_error() throws IOException {
    List<String> parts =
        List.of(
            ",", ",", "\n", "\n", "1", "2", "3", "Total", "kg", " ", "\"", ".", "e", "-", ":", "Σ",
            "(", "x");
    for (int seed = 0; seed < Samples.size(300, 30_000); seed++) {
      String text =
          new Random(seed)
              .ints(40, 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      assertTrue(count("a,b\n1,2\n".substring(0, seed % 3 * 4) + text) >= ASKED);
    }
  }
}
