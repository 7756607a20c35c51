// The driver of DuckDB, with a database connection for each client.
#include "threads.h"

// The package has the library without its header. A function that returns an int returns 0 on success.
struct result {
  void *opaque[8];
};
int duckdb_create_config(void **config);
int duckdb_set_config(void *config, const char *name, const char *value);
int duckdb_open_ext(const char *path, void **db, void *config, char **error);
int duckdb_connect(void *db, void **connection);
void duckdb_disconnect(void **connection);
int duckdb_query(void *connection, const char *sql, struct result *result);
const char *duckdb_result_error(struct result *result);
size_t duckdb_row_count(struct result *result);
char *duckdb_value_varchar(struct result *result, size_t column, size_t row);
void duckdb_destroy_result(struct result *result);
void duckdb_free(void *pointer);

static void *db;

static void *open_session(void) {
  void *connection;
  if (duckdb_connect(db, &connection) != 0) die("cannot connect");
  return connection;
}

static void close_session(void *connection) { duckdb_disconnect(&connection); }

static void print_rows(struct result *result, FILE *values) {
  for (size_t row = 0; row < duckdb_row_count(result); row++) {
    char *value = duckdb_value_varchar(result, 0, row);
    fprintf(values, "\t%s", value);
    duckdb_free(value);
  }
}

static char *execute(void *connection, const char *sql, FILE *values) {
  struct result result;
  char *error = NULL;
  if (duckdb_query(connection, sql, &result) != 0) error = strdup(duckdb_result_error(&result));
  else if (values != NULL) print_rows(&result, values);
  duckdb_destroy_result(&result);
  // DuckDB asks for a restart after a fatal error.
  if (error != NULL && strstr(error, "invalidated") != NULL) die(error);
  return error;
}

static char *handle(void *connection, struct request request, FILE *values) {
  if (is(request, "scan")) return execute(connection, "SELECT value FROM pairs", values);
  if (is(request, "compact")) return execute(connection, "CHECKPOINT", NULL);
  char *sql;
  asprintf(&sql, "INSERT OR REPLACE INTO pairs VALUES ('%s', '%s')", request.key, request.value);
  char *error = execute(connection, sql, NULL);
  free(sql);
  return error;
}

int main(void) {
  void *config;
  duckdb_create_config(&config);
  duckdb_set_config(config, "checkpoint_threshold", "1KB");
  duckdb_set_config(config, "threads", "2");
  duckdb_set_config(config, "autoinstall_known_extensions", "false");
  char *error;
  if (duckdb_open_ext("/data/db", &db, config, &error) != 0) die(error);
  error = execute(open_session(), "CREATE TABLE IF NOT EXISTS pairs (key text PRIMARY KEY, value text)", NULL);
  if (error != NULL) die(error);
  serve();
}
