package dev.varve.sql.query;

import static java.util.stream.Collectors.joining;

import dev.varve.sql.syntax.Parser;
import io.trino.tpch.TpchColumn;
import io.trino.tpch.TpchEntity;
import io.trino.tpch.TpchTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// The data and queries of `io.trino.tpch`, in tables without keys or indexes.
record TpchWorkload(double scale) implements Workload {
  @Override
  public String peer() {
    return "duckdb";
  }

  @Override
  public void generate(Path files) throws SQLException, IOException {
    try (Connection duckdb = DriverManager.getConnection("jdbc:duckdb:")) {
      for (TpchTable<?> table : TpchTable.getTables()) {
        String name = table.getTableName();
        Path text = files.resolve(name + ".csv");
        write(table, text);
        Tpch.rows(duckdb, definition(table));
        Tpch.rows(
            duckdb,
            "COPY " + name + " FROM " + Workload.literal(text) + " (DELIMITER '|', HEADER false)");
        Tpch.rows(duckdb, "COPY " + name + " TO " + file(files, table));
        Files.delete(text);
      }
    }
  }

  private <E extends TpchEntity> void write(TpchTable<E> table, Path file) throws IOException {
    try (var out = Files.newBufferedWriter(file)) {
      StringBuilder line = new StringBuilder();
      for (E row : table.createGenerator(scale, 1, 1)) {
        line.setLength(0);
        for (TpchColumn<E> column : table.getColumns()) {
          line.append(Tpch.value(column, row)).append('|');
        }
        line.setCharAt(line.length() - 1, '\n');
        out.append(line);
      }
    }
  }

  @Override
  public void load(Connection db, boolean varve, String options, Path files)
      throws SQLException, IOException {
    for (TpchTable<?> table : TpchTable.getTables()) {
      Tpch.rows(db, definition(table) + options);
      Tpch.rows(
          db,
          "INSERT INTO %s SELECT * FROM read_parquet(%s)"
              .formatted(table.getTableName(), file(files, table)));
    }
    Tpch.rows(db, statements(15).getFirst());
  }

  private static String definition(TpchTable<?> table) {
    return table.getColumns().stream()
        .map(column -> column.getColumnName() + " " + Tpch.type(column, false) + " NOT NULL")
        .collect(joining(", ", "CREATE TABLE " + table.getTableName() + " (", ")"));
  }

  private static String file(Path files, TpchTable<?> table) {
    return Workload.literal(files.resolve(table.getTableName() + ".parquet"));
  }

  @Override
  public List<Query> queries(boolean varve) throws IOException {
    List<Query> queries = new ArrayList<>();
    for (int number = 1; number <= Tpch.QUERIES; number++) {
      // The specification leaves the order of Q11's equal values open.
      String tieBreaker = number == 11 ? ", ps_partkey" : "";
      queries.add(new Query("Q" + number, statements(number).getLast().strip() + tieBreaker));
    }
    return queries;
  }

  private static List<String> statements(int number) throws IOException {
    return Parser.split(TestDatabase.resource("/io/trino/tpch/queries/q" + number + ".sql"));
  }
}
