import { randomUUID } from "node:crypto";
import { open, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";

export async function replaceFile(file, text) {
  const temporary = `${file}.${randomUUID()}`;
  await writeFile(temporary, text, { flush: true });
  await rename(temporary, file);
  const folder = await open(dirname(file));
  await folder.sync().finally(() => folder.close());
}
