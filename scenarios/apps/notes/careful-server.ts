/** Keeps a list of notes, and knows a note again by its id. */

import { serve } from "./serve.ts";

const notes = new Map<string, unknown>();

serve(({ type, id, note }) => {
  if (type === "append" && !notes.has(id)) notes.set(id, note);
  return type === "append" ? { type: "added", id } : { type: "notes", id, notes: [...notes.values()] };
});
