/** The connection to the supervisor. It opens with the first message, and keeps the process alive only while a reply is awaited. */

import { writeSync } from "node:fs";
import { Socket } from "node:net";
import { type AgentMessage, type AgentSettings, type SupervisorMessage, settingsVariable } from "../../protocol.ts";
import { runAs } from "./context.ts";
import { setImmediate } from "./hooks.ts";

const given = process.env[settingsVariable];
export const isActive = Boolean(given);
export const settings = JSON.parse(given || "{}") as AgentSettings;
/** The settings for the processes and threads that this one starts. */
export const settingsText = JSON.stringify({ ...settings, isNested: true } satisfies AgentSettings);

type Kind = SupervisorMessage["kind"];
type MessageOf<K extends Kind> = Extract<SupervisorMessage, { readonly kind: K }>;

/** From before the guard. */
const { connect } = Socket.prototype;
const handlers = new Map<Kind, (message: SupervisorMessage) => void>();
const closeListeners: (() => void)[] = [];
let socket: Socket | undefined;
let unsent = "";
let holders = 0;
let isClosed = false;

export function onMessage<K extends Kind>(kind: K, handler: (message: MessageOf<K>) => void): void {
  handlers.set(kind, handler as (message: SupervisorMessage) => void);
}

/** When the supervisor has gone, or could not be reached, the tests must go on without it. */
export function onClose(listener: () => void): void {
  closeListeners.push(listener);
}

export const isLinkClosed = (): boolean => isClosed;

export function openLink(): Socket {
  if (socket !== undefined) return socket;
  const opened = new Socket();
  socket = opened;
  unsent = `${JSON.stringify({ kind: "hello", pid: process.pid, forks: false, env: process.env } satisfies AgentMessage)}\n`;
  let rest = "";
  opened.setEncoding("utf8").on("data", (text: string) => {
    const lines = (rest + text).split("\n");
    rest = lines.pop()!;
    // Each in a task of its own, since a handler runs the app, which may throw.
    for (const message of lines.map((line) => JSON.parse(line) as SupervisorMessage))
      setImmediate(() => handlers.get(message.kind)?.(message));
  });
  opened.on("error", () => {});
  opened.on("close", () => {
    isClosed = true;
    for (const listener of closeListeners) setImmediate(listener);
  });
  opened.on("connect", () => {
    opened.write(unsent);
    unsent = "";
  });
  // Node reports the connection in a later turn of the event loop, which a process that exits never reaches.
  process.on("exit", () => {
    try {
      if (unsent !== "") writeSync((Reflect.get(opened, "_handle") as { readonly fd: number }).fd, unsent);
    } catch {
      // The supervisor has gone.
    }
  });
  runAs(undefined, () => Reflect.apply(connect, opened, [settings.socket]));
  return opened.unref();
}

export function send(message: AgentMessage): void {
  if (isClosed) return;
  const link = openLink();
  const line = `${JSON.stringify(message)}\n`;
  if (unsent === "") link.write(line);
  else unsent += line;
}

/** Keeps the process alive until the returned function is called. */
export function keepAlive(): () => void {
  if (holders++ === 0) openLink().ref();
  return () => {
    if (--holders === 0) openLink().unref();
  };
}

const reported = new Set<string>();

export function reportUse(what: "sqlite" | "containers"): void {
  if (!reported.has(what)) send({ kind: "uses", what });
  reported.add(what);
}
