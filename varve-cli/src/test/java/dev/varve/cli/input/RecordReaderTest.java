package dev.varve.cli.input;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import dev.varve.kv.UsageException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.io.StringWriter;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Tests the readers on random and unbounded input.
final class RecordReaderTest {
  private static final List<String> PARTS =
      List.of("a", "1", ",", ";", "|", "\t", "\"", "\r", "\n", " ", "é", "😀", "#", "\\");

  private static InputStream stream(String text) {
    return new ByteArrayInputStream(text.getBytes(UTF_8));
  }

  private static RecordReader csv(InputStream in, ReadOptions options) throws IOException {
    return RecordReader.csv(in, ',', options, List.of(), _ -> {});
  }

  private static String text(Random random, int length) {
    return random
        .ints(random.nextInt(length), 0, PARTS.size())
        .mapToObj(PARTS::get)
        .collect(Collectors.joining());
  }

  @Test
  @Tag("slow")
  void written_rows_read_back_exactly() throws IOException {
    for (int seed = 0; seed < 1000; seed++) {
      Random random = new Random(seed);
      List<List<String>> rows =
          Stream.generate(() -> List.of(text(random, 6), "x" + text(random, 6), text(random, 6)))
              .limit(seed % 100 == 0 ? 4000 : random.nextInt(6))
              .toList();
      StringWriter out = new StringWriter();
      try (CsvWriter writer =
          CsvWriter.builder()
              .fieldSeparator(",;|\t".charAt(seed % 4))
              .lineDelimiter(
                  List.of(LineDelimiter.LF, LineDelimiter.CR, LineDelimiter.CRLF).get(seed % 3))
              .build(out)) {
        writer.writeRecord("a", "b", "c");
        rows.forEach(writer::writeRecord);
      }
      RecordReader reader = csv(stream(out.toString()), ReadOptions.DEFAULTS);
      for (List<String> row : rows) {
        assertEquals(row, ((InputRecord.Values) reader.next()).values(), "seed " + seed);
      }
      assertNull(reader.next());
    }
  }

  @Test
  @Tag("slow")
  void arbitrary_text_gives_ordered_records_or_a_usage_error() throws IOException {
    for (int seed = 0; seed < 3000; seed++) {
      try {
        RecordReader reader = csv(stream(text(new Random(seed), 41)), ReadOptions.DEFAULTS);
        long line = 0;
        for (InputRecord record = reader.next(); record != null; record = reader.next()) {
          assertTrue(record.line() > line, "seed " + seed);
          line = record.line();
        }
      } catch (UsageException e) {
        assertTrue(e.getMessage().contains("line"), e.getMessage());
      }
    }
  }

  @Test
  void an_endless_record_is_rejected_with_its_line() throws IOException {
    ReadOptions small = new ReadOptions(null, null, 100_000L, ReadOptions.DEFAULTS.csv());
    for (RecordReader reader :
        List.of(
            csv(endless("a,b\n1,", 'x'), small),
            csv(endless("a,b\n1,\"", '\n'), small),
            RecordReader.json(endless("\n{\"a\":\"", 'x'), small),
            RecordReader.json(endless("[\n{\"a\":\"", 'x'), small))) {
      InputRecord.Malformed record = (InputRecord.Malformed) reader.next();
      assertEquals(2, record.line());
      assertTrue(
          record.isFatal() && record.reason().contains("--max-record-size"), record.reason());
      assertNull(reader.next());
    }
  }

  @Test
  void json_values_keep_their_text() throws IOException {
    String nested = "[ " + "1.50, ".repeat(20_000) + "{}]";
    var record =
        (InputRecord.Values)
            RecordReader.json(
                    stream("{\"a\": " + nested + ", \"b\":null,\"c\" : {} }"), ReadOptions.DEFAULTS)
                .next();
    assertEquals(Arrays.asList(nested, null, "{}"), record.values());
  }

  private static InputStream endless(String start, char filler) {
    return new SequenceInputStream(
        stream(start),
        new InputStream() {
          @Override
          public int read() {
            return filler;
          }

          @Override
          public int read(byte[] bytes, int offset, int length) {
            Arrays.fill(bytes, offset, offset + length, (byte) filler);
            return length;
          }
        });
  }
}
