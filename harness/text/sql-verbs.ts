/** Classes of SQL statements, by their first word. */

export const schemaVerbs: ReadonlySet<string> = new Set(["ALTER", "CREATE", "DROP"]);
