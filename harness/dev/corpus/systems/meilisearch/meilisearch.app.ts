/** One Meilisearch server, with a document for each record. */

import { setTimeout as sleep } from "node:timers/promises";
import { type Asked, defineApp } from "seedquake/app";

async function request<Result>({ servers, signal }: Asked, path: string, body?: unknown): Promise<Result> {
  const post = { method: "POST", headers: { "content-type": "application/json" }, body: JSON.stringify(body) };
  const response = await fetch(`http://${servers[0]}:7700${path}`, { signal, ...(body !== undefined && post) });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as Result;
}

/** A write only enqueues a task, so this waits until the task has succeeded. */
async function write(asked: Asked, path: string, body: unknown): Promise<void> {
  const { taskUid } = await request<{ taskUid: number }>(asked, path, body);
  for (;;) {
    const task = await request<{ status: string; error: { code: string } | null }>(asked, `/tasks/${taskUid}`);
    if (task.status === "succeeded" || task.error?.code === "index_already_exists") return;
    if (task.status === "failed") throw new Error(task.error?.code);
    await sleep(50);
  }
}

export default defineApp({
  roles: {
    search: {
      executable: "./release/bin/meilisearch",
      ports: { client: 7700 },
      args: (node) => [
        "--no-analytics",
        `--db-path=${node.folder}/db`,
        `--dump-dir=${node.folder}/dumps`,
        `--snapshot-dir=${node.folder}/snapshots`,
        `--http-addr=${node.host}:${node.port("client")}`,
        "--max-indexing-memory=64Mb",
      ],
    },
  },
  ready: (asked) => write(asked, "/indexes", { uid: "records", primaryKey: "id" }),
  async operate(op, asked) {
    if (op.f === "append") return write(asked, "/indexes/records/documents", [{ id: op["value"] }]);
    const { results } = await request<{ results: { id: number }[] }>(asked, "/indexes/records/documents?limit=1000");
    return results.map(({ id }) => id);
  },
});
