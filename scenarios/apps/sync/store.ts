/** The client library. It shows the server's log with its own unconfirmed edits on top, and sends those again on each new connection. */

import { randomUUID } from "node:crypto";
import { bug, type Edit, load, save, silenceMs, type ToDevice, type ToServer } from "./shared.ts";

export class Store {
  readonly state = load({ log: [] as Edit[], outbox: [] as Edit[] });
  private readonly url: string;
  private readonly device: string;
  private socket!: WebSocket;
  private heardAt = 0;

  constructor(url: string, device: string) {
    this.url = url;
    this.device = device;
    this.connect();
    setInterval(() => this.keepAlive(), 2_000);
  }

  get items(): string[] {
    let items: string[] = [];
    for (const { f, item } of [...this.state.log, ...this.state.outbox])
      items = f === "add" ? [...items, item] : items.filter((other) => other !== item);
    return items;
  }

  edit(f: Edit["f"], item: string): void {
    const edit = { id: randomUUID().slice(0, 8), f, item };
    this.state.outbox.push(edit);
    // Such a library is correct if it promises no more than `saved: after 1s`.
    if (bug === "saves-later") setTimeout(() => save(this.state), 500);
    else save(this.state);
    this.send({ type: "push", edits: [edit] });
  }

  private connect(): void {
    const socket = new WebSocket(this.url);
    this.socket = socket;
    this.heardAt = performance.now();
    socket.onerror = () => {};
    socket.onmessage = ({ data }) => socket === this.socket && this.receive(JSON.parse(data));
    socket.onopen = () => {
      if (socket !== this.socket) return;
      this.send({ type: "subscribe", device: this.device, from: this.state.log.length });
      if (bug !== "never-resends" && this.state.outbox.length > 0) this.send({ type: "push", edits: this.state.outbox });
    };
  }

  private keepAlive(): void {
    if (this.socket.readyState !== WebSocket.CLOSED && performance.now() - this.heardAt < silenceMs / 2) {
      this.send({ type: "ping" });
      return;
    }
    this.socket.close();
    this.connect();
  }

  private send(message: ToServer): void {
    if (this.socket.readyState === WebSocket.OPEN) this.socket.send(JSON.stringify(message));
  }

  private receive(message: ToDevice): void {
    this.heardAt = performance.now();
    if (message.type !== "edits" || message.edits.length === 0) return;
    const { state } = this;
    state.log.splice(message.from, message.edits.length, ...message.edits);
    state.outbox = state.outbox.filter(({ id }) => !message.edits.some((edit) => edit.id === id));
    save(state);
  }
}
