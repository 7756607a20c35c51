/**
 * The conversation with a client that is a program of its own: each operation is a line of JSON on its standard input, in the form that
 * a Maelstrom node gets, and each result is a line on its standard output. `dest` is the server that it should ask.
 */

import type { ClientContext, ClientPolicy, NodeId, Request } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import { shortened } from "../../../text/data.ts";
import { type Clients, MaelstromClient } from "./client.ts";
import { type Body, readMessage, writeMessage } from "./messages.ts";

export interface LineClientOptions {
  readonly policy: ClientPolicy;
  readonly clients: Clients;
  /** Writes to the program's standard input. */
  write(text: string): void;
  /** The program has responded to `init`. */
  onReady(): void;
}

export class LineClient {
  private readonly ctx: ClientContext;
  private readonly options: LineClientOptions;
  private readonly client: MaelstromClient;
  private lines = 0;

  constructor(ctx: ClientContext, options: LineClientOptions) {
    this.ctx = ctx;
    this.options = options;
    this.client = new MaelstromClient(ctx, options.policy, options.clients, (to, body) => this.send(to, body));
    this.client.isGone = (server) => (ctx as unknown as MachineContext).isGone(server);
  }

  /** The first line. `addresses`: where each server is reached, for those whose role has `ports`. */
  init(addresses: Readonly<Record<NodeId, string>>): void {
    const { id } = this.ctx;
    this.send(id, { type: "init", msg_id: 0, node_id: id, node_ids: this.ctx.nodes(this.options.policy.role), addresses });
  }

  onRequest(request: Request): void {
    this.client.onRequest(request);
  }

  /** For the timers that it has set through `ctx`, all of which have a name. */
  onTimer(name: string, data: unknown): void {
    this.client.onTimer(name, data);
  }

  /** A line on the program's standard output. @throws CannotHostError if it refuses `init`, or names no request */
  onLine(line: string): void {
    const { id } = this.ctx;
    const message = readMessage(line);
    if (typeof message === "string") {
      const sentence = `${id} printed a line that ${message}: ${shortened(line, 200)}`;
      (this.ctx as unknown as MachineContext).breach({ sentence, code: "not-a-message", data: { node: id } });
      return;
    }
    const { src, body } = message;
    // Go's `omitempty` leaves out the id of init, which is 0.
    if (body.type === "init_ok") this.options.onReady();
    else if (body["in_reply_to"] === 0)
      throw new CannotHostError(`the client ${id} responded to init with ${shortened(JSON.stringify(body), 200)}`);
    else if (typeof body["in_reply_to"] === "number") this.client.onMessage(src, body);
    // Every operation would otherwise time out, which would be blamed on the servers.
    else
      throw new CannotHostError(
        `the client ${id} printed a response without a number as in_reply_to: ${shortened(line, 200)}; copy the msg_id of the request`,
      );
  }

  private send(dest: NodeId, body: Body): void {
    this.options.write(`${writeMessage({ id: ++this.lines, src: this.ctx.id, dest, body })}\n`);
  }
}
