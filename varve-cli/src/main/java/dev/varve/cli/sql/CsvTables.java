package dev.varve.cli.sql;

import static java.util.Objects.requireNonNull;

import dev.varve.cli.input.CountingInput;
import dev.varve.cli.input.InputRecord;
import dev.varve.cli.input.Inputs;
import dev.varve.cli.input.RecordReader;
import dev.varve.kv.UsageException;
import dev.varve.sql.function.FileDirectory.Found;
import dev.varve.sql.function.TableFunction.Field;
import dev.varve.sql.load.ExactValues;
import dev.varve.sql.table.FileFormat;
import dev.varve.sql.table.FileOptions;
import dev.varve.sql.type.SqlException;
import dev.varve.sql.type.SqlType;
import dev.varve.sql.type.time.Zone;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `read_csv`. It detects the layout and infers the types as `varve load` does, but from the first
/// rows only, and converts only the wanted columns.
public final class CsvTables implements FileFormat {
  /// Creates the service.
  public CsvTables() {}

  @Override
  public String name() {
    return "csv";
  }

  @Override
  public Layout describe(
      List<Found> files, FileOptions options, boolean unionByName, Runnable cancellation)
      throws IOException {
    try {
      Columns columns = new Columns(CsvSettings.of(options), unionByName);
      columns.infer(files, cancellation);
      return columns;
    } catch (UsageException e) {
      throw asOptions(e);
    }
  }

  private static UsageException asOptions(UsageException e) {
    return new UsageException(asOptions(String.valueOf(e.getMessage())));
  }

  /// The readers name the flags of `varve load` as remedies.
  private static String asOptions(String message) {
    return message
        .replace("--dates dmy", "dateformat = '%d/%m/%Y'")
        .replace("--dates mdy", "dateformat = '%m/%d/%Y'")
        .replace("--dates ymd", "dateformat = '%y-%m-%d'")
        .replace("--decimal point", "decimal_separator = '.'")
        .replace("--decimal comma", "decimal_separator = ','")
        .replaceAll("--text (\\S+?)(?=\\. |$)", "types = {'$1': 'text'}")
        .replaceAll("--totals (keep|skip)", "totals = '$1'")
        .replaceAll("--(header|first)-(rows|year)", "--$1_$2")
        .replaceAll("--(header_rows|first_year|skip) (\\d+)", "$1 = $2")
        .replace("--no-header", "header = false")
        .replace("--no-quotes", "quote = ''")
        .replace(" and --skip-footer", " and ignore_errors")
        .replace("--delimiter", "delim")
        .replaceAll("--(header|header_rows|first_year|totals|skip|encoding)\\b", "$1");
  }

  /// An open file, with the table's name for each of its columns.
  private static final class Input implements Closeable {
    final CountingInput bytes;
    final RecordReader records;
    final List<String> headings;
    final List<String> names;
    private final InputStream expanded;
    private final CsvSettings settings;
    private @Nullable CsvDialect skipsEmptyRowsOf;

    Input(Found file, CsvSettings settings) throws IOException {
      this.settings = settings;
      bytes = new CountingInput(Inputs.open(file.path()), _ -> {});
      InputStream opened = bytes;
      try {
        expanded = Inputs.decompress(bytes);
        opened = expanded;
        char delimiter = file.name().matches("(?is).*\\.(tsv|tab)(\\.\\w+)?") ? '\t' : ',';
        records = RecordReader.csv(expanded, delimiter, settings.read(), List.of(), _ -> {});
        headings = records.columns();
        List<String> given = settings.names();
        if (given.size() > headings.size()
            || (settings.exact() && given.size() < headings.size())) {
          throw new UsageException(
              "%s has %d columns, but %d are named"
                  .formatted(file.name(), headings.size(), given.size()));
        }
        names = Stream.concat(given.stream(), headings.stream().skip(given.size())).toList();
        if (Set.copyOf(names).size() < names.size()) {
          throw new UsageException("two columns would have the same name");
        }
        records.includeEmptyRows();
      } catch (IOException | RuntimeException e) {
        opened.close();
        throw e;
      }
    }

    /// As in a load, a spreadsheet's empty rows are layout, and those of a query result are rows.
    void skipEmptyRows(CsvDialect dialect) {
      skipsEmptyRowsOf = headings.size() > 1 && !dialect.marksText() ? dialect : null;
    }

    InputRecord.@Nullable Values next() throws IOException {
      InputRecord.Values row = read();
      while (row != null && skipsEmptyRowsOf != null && skipsEmptyRowsOf.isEmpty(row)) {
        row = read();
      }
      return row;
    }

    private InputRecord.@Nullable Values read() throws IOException {
      InputRecord record = records.next();
      for (; record instanceof InputRecord.Malformed bad; record = records.next()) {
        if (bad.isFatal() || !settings.ignoreErrors()) {
          throw new UsageException("line " + bad.line() + ": " + asOptions(bad.reason()));
        }
      }
      return (InputRecord.Values) record;
    }

    /// Returns the position of a column in a row, which leaves out blank spacers, or -1.
    int position(InputRecord.Values row, int column) {
      int at =
          column < row.names().size() && row.names().get(column).equals(headings.get(column))
              ? column
              : row.names().indexOf(headings.get(column));
      return at < 0 || settings.nulls().contains(requireNonNull(row.values().get(at))) ? -1 : at;
    }

    @Override
    public void close() throws IOException {
      try (bytes) {
        expanded.close();
      }
    }
  }

  private static final class Columns implements Layout {
    private final CsvSettings settings;
    private final boolean optional;
    private final Map<String, ColumnProfile> profiles = new LinkedHashMap<>();
    private @Nullable CsvDialect dialect;
    private double estimatedRows;

    Columns(CsvSettings settings, boolean optional) {
      this.settings = settings;
      this.optional = optional;
    }

    /// The sample comes from the first files. With `union_by_name`, each has an equal share.
    void infer(List<Found> files, Runnable cancellation) throws IOException {
      long rows = 0;
      long read = 0;
      long size = 0;
      for (Found file : files) {
        size += Files.size(file.path());
        long wanted =
            optional
                ? Math.max(100, settings.sampleRows() / files.size())
                : settings.sampleRows() - rows;
        if (wanted > 0 || profiles.isEmpty()) {
          try (Input input = new Input(file, settings)) {
            rows += sample(input, wanted, cancellation);
            read += input.bytes.count();
          }
        }
      }
      estimatedRows = (double) rows * (double) size / (double) Math.max(1, read);
      for (Object key : settings.types().keySet()) {
        if (key instanceof Integer position
            ? position >= profiles.size()
            : profiles.keySet().stream().noneMatch(key.toString()::equalsIgnoreCase)) {
          throw FileOptions.invalid("types", "has the column " + key + ", which the file lacks");
        }
      }

      ProfiledInput.settle(List.copyOf(profiles.values()));
      profiles.values().forEach(ColumnProfile::widen);
    }

    private long sample(Input input, long wanted, Runnable cancellation) throws IOException {
      if (dialect == null) {
        dialect = new CsvDialect(requireNonNull(input.records.layout()));
      }
      if (optional || profiles.isEmpty()) {
        input.names.forEach(name -> profiles.computeIfAbsent(name, this::profile));
      }
      long rows = 0;
      for (InputRecord.Values row; rows < wanted && (row = input.next()) != null; rows++) {
        cancellation.run();
        for (int i = 0; i < input.names.size(); i++) {
          int at = input.position(row, i);
          ColumnProfile profile = profiles.get(input.names.get(i));
          if (at >= 0 && profile != null) {
            String text = requireNonNull(row.values().get(at));
            profile.observe(text, row.kinds().get(at), row.line());
            dialect.observe(input.headings.get(i), text, row.kinds().get(at));
          }
        }
      }
      return rows;
    }

    private ColumnProfile profile(String name) {
      SqlType declared =
          settings.types().entrySet().stream()
              .filter(t ->
                  t.getKey() instanceof String key
                      ? key.equalsIgnoreCase(name)
                      : t.getKey().equals(profiles.size()))
              .map(Map.Entry::getValue)
              .findFirst()
              .orElse(settings.allText() ? SqlType.TEXT : null);
      TableLoad.Settings load =
          new TableLoad.Settings(
              null,
              null,
              null,
              settings.notations(),
              settings.firstYear(),
              List.of(),
              null,
              true,
              null,
              false,
              false,
              false,
              Long.MAX_VALUE);
      return new ColumnProfile(name, declared, load, dialect, _ -> {});
    }

    @Override
    public List<Field> columns() {
      return profiles.values().stream().map(p -> new Field(p.name, p.type())).toList();
    }

    @Override
    public double estimatedRows() {
      return estimatedRows;
    }

    @Override
    public Reader open(Found file, int[] wanted, List<Hint> hints) throws IOException {
      return open(file, wanted, Zone.UTC);
    }

    @Override
    public Layout in(Zone zone) {
      return new InZone(this, zone);
    }

    Reader open(Found file, int[] wanted, Zone zone) throws IOException {
      List<ColumnProfile> all = List.copyOf(profiles.values());
      List<ColumnProfile> chosen = Arrays.stream(wanted).mapToObj(all::get).toList();
      Input input;
      try {
        input = new Input(file, settings);
      } catch (UsageException e) {
        throw asOptions(e);
      }
      for (ColumnProfile column : chosen) {
        if (!optional && !input.names.contains(column.name)) {
          input.close();
          throw FileFormat.missing(column.name);
        }
      }
      List<ExactValues> conversions =
          chosen.stream()
              .map(column ->
                  new ExactValues(zone, settings.rounding().covers(SqlType.NULL, column.type())))
              .toList();
      boolean isForeign =
          requireNonNull(input.records.layout()).delimiter() != requireNonNull(dialect).delimiter();
      input.skipEmptyRows(requireNonNull(dialect));
      return new Scan(input, chosen, settings.ignoreErrors(), isForeign, conversions);
    }
  }

  private record InZone(Columns layout, Zone zone) implements Layout {
    @Override
    public List<Field> columns() {
      return layout.columns();
    }

    @Override
    public double estimatedRows() {
      return layout.estimatedRows();
    }

    @Override
    public Reader open(Found file, int[] wanted, List<Hint> hints) throws IOException {
      return layout.open(file, wanted, zone);
    }
  }

  private static final class Scan implements Reader {
    private final Input input;
    private final List<ColumnProfile> columns;
    private final int[] positions;
    private final boolean ignoreErrors;
    private final boolean isForeign;
    private final List<ExactValues> conversions;
    private final @Nullable Object[] values;

    Scan(
        Input input,
        List<ColumnProfile> columns,
        boolean ignoreErrors,
        boolean isForeign,
        List<ExactValues> conversions) {
      this.isForeign = isForeign;
      this.conversions = conversions;
      this.input = input;
      this.columns = columns;
      this.ignoreErrors = ignoreErrors;
      positions = columns.stream().mapToInt(column -> input.names.indexOf(column.name)).toArray();
      values = new Object[positions.length];
    }

    @Override
    public @Nullable Object @Nullable [] next() throws IOException {
      try {
        return read();
      } catch (UsageException e) {
        throw asOptions(e);
      }
    }

    private @Nullable Object convert(InputRecord.Values row, int at, int column) {
      String text = requireNonNull(row.values().get(at));
      columns.get(column).requireOneMeaning(text, row.kinds().get(at), row.line(), isForeign);
      return columns.get(column).convert(text, row.kinds().get(at), conversions.get(column));
    }

    private @Nullable Object @Nullable [] read() throws IOException {
      for (InputRecord.Values row; (row = input.next()) != null; ) {
        try {
          for (int i = 0; i < values.length; i++) {
            int at = positions[i] < 0 ? -1 : input.position(row, positions[i]);
            values[i] = at < 0 ? null : convert(row, at, i);
          }
          return values;
        } catch (SqlException e) {
          if (!ignoreErrors) {
            throw new SqlException(e.state(), "line " + row.line() + ", " + e.reason(), e)
                .withHint(
                    "Give the column's type with types, or read all rows for it with sample_size ="
                        + " -1.");
          }
        }
      }
      return null;
    }

    @Override
    public void close() throws IOException {
      input.close();
    }
  }
}
