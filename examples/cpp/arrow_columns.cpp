// Appends and queries columns as Arrow record batches, with libpq and Arrow C++.
// Usage: arrow_columns 'host=/run/varve user=default dbname=varve'
#include <arrow/builder.h>
#include <arrow/io/memory.h>
#include <arrow/ipc/reader.h>
#include <arrow/ipc/writer.h>
#include <arrow/table.h>
#include <libpq-fe.h>

#include <algorithm>
#include <chrono>
#include <iostream>
#include <memory>
#include <string>

using Table = std::shared_ptr<arrow::Table>;

arrow::Status Expect(PGconn* db, PGresult* result, ExecStatusType wanted) {
  const bool ok = PQresultStatus(result) == wanted;
  PQclear(result);
  return ok ? arrow::Status::OK() : arrow::Status::IOError(PQerrorMessage(db));
}

// `target` is SQL text: a table, and its columns unless `rows` has all of them.
arrow::Status Append(PGconn* db, const std::string& target, const arrow::Table& rows) {
  // The server holds one record batch and one message at a time, so keep both small.
  constexpr int64_t kBatchRows = 16384;
  constexpr int64_t kMessageBytes = 65536;
  ARROW_ASSIGN_OR_RAISE(auto sink, arrow::io::BufferOutputStream::Create());
  ARROW_ASSIGN_OR_RAISE(auto writer, arrow::ipc::MakeStreamWriter(sink, rows.schema()));
  ARROW_RETURN_NOT_OK(writer->WriteTable(rows, kBatchRows));
  ARROW_RETURN_NOT_OK(writer->Close());
  ARROW_ASSIGN_OR_RAISE(auto bytes, sink->Finish());

  const std::string copy = "COPY " + target + " FROM STDIN (FORMAT arrow)";
  ARROW_RETURN_NOT_OK(Expect(db, PQexec(db, copy.c_str()), PGRES_COPY_IN));
  bool sent = true;
  for (int64_t at = 0; sent && at < bytes->size(); at += kMessageBytes) {
    const auto size = static_cast<int>(std::min(kMessageBytes, bytes->size() - at));
    sent = PQputCopyData(db, bytes->data_as<char>() + at, size) == 1;
  }
  PQputCopyEnd(db, sent ? nullptr : "cannot send the data");
  return Expect(db, PQgetResult(db), PGRES_COMMAND_OK);
}

arrow::Result<Table> Query(PGconn* db, const std::string& query) {
  const std::string copy = "COPY (" + query + ") TO STDOUT (FORMAT arrow)";
  ARROW_RETURN_NOT_OK(Expect(db, PQexec(db, copy.c_str()), PGRES_COPY_OUT));
  std::string bytes;
  char* piece = nullptr;
  for (int size; (size = PQgetCopyData(db, &piece, 0)) > 0; PQfreemem(piece)) {
    bytes.append(piece, size);
  }
  ARROW_RETURN_NOT_OK(Expect(db, PQgetResult(db), PGRES_COMMAND_OK));
  arrow::io::BufferReader input(arrow::Buffer::FromString(std::move(bytes)));
  ARROW_ASSIGN_OR_RAISE(auto reader, arrow::ipc::RecordBatchStreamReader::Open(&input));
  return reader->ToTable();
}

// Returns a reading for each millisecond up to now.
arrow::Result<Table> Readings(int count) {
  const auto now = std::chrono::system_clock::now().time_since_epoch() / std::chrono::milliseconds(1);
  arrow::TimestampBuilder times(arrow::timestamp(arrow::TimeUnit::MILLI, "UTC"),
                                arrow::default_memory_pool());
  arrow::FloatBuilder speeds;
  for (int i = 0; i < count; i++) {
    ARROW_RETURN_NOT_OK(times.Append(now - count + i));
    ARROW_RETURN_NOT_OK(speeds.Append(static_cast<float>(i % 4) / 2));
  }
  ARROW_ASSIGN_OR_RAISE(auto ts, times.Finish());
  ARROW_ASSIGN_OR_RAISE(auto speed, speeds.Finish());
  auto schema = arrow::schema({arrow::field("ts", ts->type()), arrow::field("speed", speed->type())});
  return arrow::Table::Make(schema, {ts, speed});
}

arrow::Status Run(PGconn* db) {
  if (PQstatus(db) != CONNECTION_OK) {
    return arrow::Status::IOError(PQerrorMessage(db));
  }
  const char* create = "CREATE TABLE IF NOT EXISTS wheel (ts TIMESTAMPTZ, speed REAL) TIMESERIES(ts)";
  ARROW_RETURN_NOT_OK(Expect(db, PQexec(db, create), PGRES_COMMAND_OK));
  ARROW_ASSIGN_OR_RAISE(Table readings, Readings(100000));
  ARROW_RETURN_NOT_OK(Append(db, "wheel", *readings));

  ARROW_ASSIGN_OR_RAISE(Table fast, Query(db, "SELECT ts, speed FROM wheel WHERE speed >= 1"));
  double sum = 0;
  for (const auto& chunk : fast->column(1)->chunks()) {
    for (auto speed : static_cast<const arrow::FloatArray&>(*chunk)) {
      sum += speed.value_or(0);
    }
  }
  std::cout << fast->num_rows() << " fast readings, mean " << sum / fast->num_rows() << '\n';
  return arrow::Status::OK();
}

int main(int argc, char* argv[]) {
  PGconn* db = PQconnectdb(argc > 1 ? argv[1] : "host=127.0.0.1 user=default dbname=varve");
  const arrow::Status status = Run(db);
  PQfinish(db);
  if (!status.ok()) {
    std::cerr << status.message() << '\n';
  }
  return status.ok() ? 0 : 1;
}
