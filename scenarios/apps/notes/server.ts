/** Keeps a list of notes. It takes every note for a new one, also that which a client sends again. */

import { serve } from "./serve.ts";

const notes: unknown[] = [];

serve(({ type, id, note }) => {
  if (type === "append") notes.push(note);
  return type === "append" ? { type: "added", id } : { type: "notes", id, notes };
});
