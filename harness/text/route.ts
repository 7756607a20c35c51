/** Names an HTTP request in a way that stays the same between runs. */

/** "GET /orders/*": without the query, and with a star for each segment that has a digit. */
export function routeOf(method: string, target: string): string {
  return `${method} ${target.replace(/[?#].*/s, "").replace(/[^/]*\d[^/]*/g, "*")}`;
}
