package dev.varve.sql.query;

import static java.util.stream.Collectors.joining;

import io.trino.tpcds.Results;
import io.trino.tpcds.Session;
import io.trino.tpcds.Table;
import io.trino.tpcds.column.ColumnType;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The data of `io.trino.tpcds`, in tables without keys or indexes.
///
/// @param queryFiles a directory with one query in each `.sql` file
record TpcdsWorkload(double scale, Path queryFiles) implements Workload {
  private static final List<Table> TABLES =
      Table.getBaseTables().stream().filter(table -> table != Table.DBGEN_VERSION).toList();

  @Override
  public String peer() {
    return "duckdb";
  }

  @Override
  public void generate(Path files) throws SQLException, IOException {
    for (Table table : TABLES) {
      if (!table.isChild()) {
        write(table, files);
      }
    }
    try (Connection duckdb = DriverManager.getConnection("jdbc:duckdb:")) {
      for (Table table : TABLES) {
        Tpch.rows(duckdb, definition(table));
        Tpch.rows(
            duckdb,
            "COPY %s FROM %s (DELIMITER '|', HEADER false)"
                .formatted(table.getName(), Workload.literal(text(files, table))));
        Tpch.rows(duckdb, "COPY " + table.getName() + " TO " + parquet(files, table));
        Files.delete(text(files, table));
      }
    }
  }

  /// The generator yields each sale together with its return, which belongs to the child table.
  private void write(Table table, Path files) throws IOException {
    try (Writer own = Files.newBufferedWriter(text(files, table));
        Writer child =
            table.hasChild()
                ? Files.newBufferedWriter(text(files, table.getChild()))
                : Writer.nullWriter()) {
      for (List<List<String>> rows :
          Results.constructResults(table, Session.getDefaultSession().withScale(scale))) {
        for (int i = 0; i < rows.size(); i++) {
          (i == 0 ? own : child)
              .write(
                  rows.get(i).stream()
                      .map(value -> Objects.toString(value, ""))
                      .collect(joining("|", "", "\n")));
        }
      }
    }
  }

  @Override
  public void load(Connection db, boolean varve, String options, Path files) throws SQLException {
    for (Table table : TABLES) {
      Tpch.rows(db, definition(table) + options);
      Tpch.rows(
          db,
          "INSERT INTO %s SELECT * FROM read_parquet(%s)"
              .formatted(table.getName(), parquet(files, table)));
    }
  }

  private static String definition(Table table) {
    return Arrays.stream(table.getColumns())
        .map(column -> column.getName() + " " + type(column.getType()))
        .collect(joining(", ", "CREATE TABLE " + table.getName() + " (", ")"));
  }

  private static String type(ColumnType type) {
    return switch (type.getBase()) {
      case INTEGER, IDENTIFIER -> "INTEGER";
      case DATE -> "DATE";
      case TIME -> "TIME";
      case CHAR, VARCHAR -> "VARCHAR(" + type.getPrecision().orElseThrow() + ")";
      case DECIMAL ->
          "DECIMAL(%d,%d)"
              .formatted(type.getPrecision().orElseThrow(), type.getScale().orElseThrow());
    };
  }

  private static Path text(Path files, Table table) {
    return files.resolve(table.getName() + ".csv");
  }

  private static String parquet(Path files, Table table) {
    return Workload.literal(files.resolve(table.getName() + ".parquet"));
  }

  @Override
  public List<Query> queries(boolean varve) throws IOException {
    List<Query> queries = new ArrayList<>();
    try (Stream<Path> files = Files.list(queryFiles)) {
      for (Path file : files.filter(f -> f.toString().endsWith(".sql")).sorted().toList()) {
        queries.add(
            new Query(file.getFileName().toString().replace(".sql", ""), Files.readString(file)));
      }
    }
    return queries;
  }
}
