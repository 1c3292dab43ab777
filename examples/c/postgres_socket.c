/* Stores and searches vectors with libpq on a Unix socket.
 * Usage: postgres_socket DIRECTORY [PORT] */
#include <libpq-fe.h>
#include <stdio.h>
#include <stdlib.h>

static PGresult *run(PGconn *db, const char *sql, int count, const char *const values[]) {
  PGresult *result = PQexecParams(db, sql, count, NULL, values, NULL, NULL, 0);
  ExecStatusType status = PQresultStatus(result);
  if (status != PGRES_COMMAND_OK && status != PGRES_TUPLES_OK) {
    fputs(PQerrorMessage(db), stderr);
    exit(1);
  }
  return result;
}

int main(int argc, char *argv[]) {
  if (argc < 2) {
    fputs("usage: postgres_socket DIRECTORY [PORT]\n", stderr);
    return 1;
  }
  /* libpq takes an absolute path as the directory of a socket. */
  PGconn *db = PQsetdbLogin(argv[1], argc > 2 ? argv[2] : "5432", NULL, NULL, "varve", "default",
                            getenv("VARVE_PASSWORD"));
  if (PQstatus(db) != CONNECTION_OK) {
    fputs(PQerrorMessage(db), stderr);
    return 1;
  }

  const char *insert = "INSERT INTO place VALUES ($1, $2)";
  PQclear(run(db, "CREATE TABLE IF NOT EXISTS place (name TEXT, look VECTOR(3))", 0, NULL));
  PQclear(run(db, insert, 2, (const char *[]) {"dock", "[1,0,0]"}));
  PQclear(run(db, insert, 2, (const char *[]) {"door", "[0,1,0]"}));

  PGresult *nearest = run(db, "SELECT name FROM place ORDER BY look <-> $1 LIMIT 1", 1,
                          (const char *[]) {"[0.1,0.9,0]"});
  printf("nearest: %s\n", PQgetvalue(nearest, 0, 0));
  PQclear(nearest);
  PQfinish(db);
  return 0;
}
