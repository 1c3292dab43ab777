package dev.varve.cli.quickstart;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.varve.cli.console.JsonLine;
import dev.varve.cli.load.LoadFormat;
import dev.varve.cli.load.LoadSource;
import dev.varve.cli.text.Escapes;
import dev.varve.kv.EngineKind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.ZoneId;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// A table of sample data taken from the JDK.
///
/// @param rows supplies JSON objects whose first field is the key
record DataTable(String keyspace, EngineKind engine, Supplier<Stream<JsonLine>> rows) {
  /// The main table, which a user's file replaces.
  static final DataTable CHARACTERS =
      new DataTable("characters", EngineKind.LSM, DataTable::characters);

  /// One table per engine, the smallest first.
  static final List<DataTable> ALL =
      List.of(
          new DataTable("countries", EngineKind.ARRAY, DataTable::countries),
          new DataTable("currencies", EngineKind.RBTREE, DataTable::currencies),
          new DataTable("zones", EngineKind.HASH, DataTable::zones),
          new DataTable("transitions", EngineKind.BTREE, DataTable::transitions),
          CHARACTERS);

  LoadSource open() throws IOException {
    ByteArrayOutputStream lines = new ByteArrayOutputStream();
    rows.get().forEach(row -> lines.writeBytes((row.end() + "\n").getBytes(UTF_8)));
    return LoadSource.of(
        keyspace, new ByteArrayInputStream(lines.toByteArray()), LoadFormat.JSONL, null);
  }

  private static Stream<JsonLine> countries() {
    return Stream.of(Locale.getISOCountries())
        .map(
            code ->
                new JsonLine()
                    .put("code", code)
                    .put("name", Locale.of("", code).getDisplayCountry(Locale.ENGLISH)));
  }

  private static Stream<JsonLine> currencies() {
    return Currency.availableCurrencies()
        .map(
            each ->
                new JsonLine()
                    .put("code", each.getCurrencyCode())
                    .put("name", each.getDisplayName(Locale.ENGLISH)));
  }

  private static Stream<ZoneId> zoneIds() {
    return ZoneId.getAvailableZoneIds().stream().sorted().map(ZoneId::of);
  }

  private static Stream<JsonLine> zones() {
    return zoneIds()
        .map(
            zone ->
                new JsonLine()
                    .put("zone", zone.getId())
                    .put("transitions", zone.getRules().getTransitions().size()));
  }

  private static Stream<JsonLine> transitions() {
    return zoneIds().flatMap(DataTable::transitionsOf);
  }

  private static Stream<JsonLine> transitionsOf(ZoneId zone) {
    return zone.getRules().getTransitions().stream()
        .map(
            each ->
                new JsonLine()
                    .put("id", zone + "/" + each.getInstant())
                    .put("from", each.getOffsetBefore().getId())
                    .put("to", each.getOffsetAfter().getId()));
  }

  /// Leaves out ideographs and Hangul syllables, which the JDK does not name individually.
  private static Stream<JsonLine> characters() {
    return IntStream.range(0, 0x20000)
        .filter(
            c ->
                Escapes.isPrintable(c)
                    && !Character.isIdeographic(c)
                    && Character.UnicodeBlock.of(c) != Character.UnicodeBlock.HANGUL_SYLLABLES)
        .mapToObj(
            c ->
                new JsonLine()
                    .put("name", Character.getName(c))
                    .put("code", c)
                    .put("text", Character.toString(c)));
  }
}
