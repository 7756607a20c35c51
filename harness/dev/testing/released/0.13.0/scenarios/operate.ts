import { connect } from "node:net";

export async function operate(_op: unknown, { server, signal }: { server: string; signal: AbortSignal }) {
  let text = "";
  for await (const bytes of connect({ host: server, port: 7000, signal })) text += bytes;
  if (text === "") throw new Error("no id");
  return text;
}
