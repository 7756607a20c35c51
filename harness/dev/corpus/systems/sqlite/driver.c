// The driver of SQLite in WAL mode, with a database connection for each client.
#include "threads.h"
#include <sqlite3.h>

static void *open_session(void) {
  sqlite3 *db;
  sqlite3_open("/data/db", &db);
  sqlite3_busy_timeout(db, 1000);
  sqlite3_exec(db, "PRAGMA synchronous=FULL; PRAGMA wal_autocheckpoint=8; PRAGMA mmap_size=100000000", NULL, NULL, NULL);
  return db;
}

static void close_session(void *db) { sqlite3_close(db); }

static int print_row(void *values, int count, char **columns, char **names) {
  fprintf(values, "\t%s", columns[0]);
  return 0;
}

static char *execute(sqlite3 *db, const char *sql, FILE *values) {
  return sqlite3_exec(db, sql, values ? print_row : NULL, values, NULL) == SQLITE_OK ? NULL : strdup(sqlite3_errmsg(db));
}

static char *handle(void *db, struct request request, FILE *values) {
  if (is(request, "scan")) return execute(db, "SELECT value FROM pairs", values);
  if (is(request, "compact")) return execute(db, "PRAGMA wal_checkpoint(PASSIVE)", NULL);
  char *sql = sqlite3_mprintf("REPLACE INTO pairs VALUES (%Q, %Q)", request.key, request.value);
  char *error = execute(db, sql, NULL);
  sqlite3_free(sql);
  return error;
}

int main(void) {
  char *error = execute(open_session(), "PRAGMA journal_mode=WAL; CREATE TABLE IF NOT EXISTS pairs (key PRIMARY KEY, value)", NULL);
  if (error != NULL) die(error);
  serve();
}
