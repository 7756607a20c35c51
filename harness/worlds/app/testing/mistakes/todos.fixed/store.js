import { readFile } from "node:fs/promises";
import { replaceFile } from "./disk.js";

export const load = async () => JSON.parse(await readFile(process.env.TODO_FILE, "utf8"));

let last = Promise.resolve();

export function change(edit) {
  const mine = last.then(async () => {
    const todos = await load();
    const result = edit(todos);
    await replaceFile(process.env.TODO_FILE, JSON.stringify(todos));
    return result;
  });
  last = mine.catch(() => {});
  return mine;
}
