/** The monitor of an app: it scrapes over simulated TCP, and collects the spans that programs export with OTLP over HTTP. */

import { gunzipSync } from "node:zlib";
import { Monitor, type MonitorRun, type Scraped } from "../../../alerts/monitoring/monitor.ts";
import type { ScrapeJob } from "../../../alerts/monitoring/settings.ts";
import type { Context, NodeId } from "../../../protocol.ts";
import { leaveHandler } from "../../../sim/contract/guards.ts";
import type { MachineContext, MachineOrder } from "../../../sim/servers/machine.ts";
import { type HttpMessage, MessageReader } from "../../clients/http/message-reader.ts";
import { EventLoop } from "../../machine/loop.ts";
import { type Connection, type Segment, type SocketEnd, TcpStack } from "../../machine/network/tcp.ts";

/** The port of OTLP over HTTP. */
export const collectorPort = 4318;

const accepted = "application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.4,*/*;q=0.1";
const knownTypes = /^(?:text\/plain|application\/openmetrics-text)\s*(?:;|$)/i;
const maxRedirects = 3;

export class AppMonitor extends Monitor {
  private readonly kernel: EventLoop;
  private readonly tcp: TcpStack;
  private readonly portsOf: (node: NodeId) => readonly number[];
  /** The port on which each role has served a page. */
  private readonly found = new Map<ScrapeJob, number>();
  private armedMs = Number.POSITIVE_INFINITY;

  /** `portsOf` stands in for service discovery: the ports on which a node's process listens. */
  constructor(ctx: Context, run: MonitorRun, portsOf: (node: NodeId) => readonly number[]) {
    super(ctx, run);
    this.portsOf = portsOf;
    this.kernel = new EventLoop(() => ctx.elapsed());
    const draw = (): number => 1 + Math.floor(ctx.random.real() * 2_147_483_646);
    this.tcp = new TcpStack({ send: (to, segment) => ctx.send(to, segment), draw }, this.kernel, () => ctx.elapsed(), 60_000);
  }

  override onStart(): void {
    this.tcp.listen(collectorPort, { accept: (connection) => this.collect(connection) });
    super.onStart();
  }

  onMessage(from: NodeId, segment: unknown): void {
    this.attend(() => this.tcp.receive(from, segment as Segment));
  }

  override onTimer(name: string): void {
    if (name === "") this.armedMs = Number.POSITIVE_INFINITY;
    this.attend(() => super.onTimer(name));
  }

  onOrder(_order: string, what?: MachineOrder): void {
    this.attend(() => {
      if (what === "start") this.onStart();
      else if (typeof what === "object" && "peer" in what) this.tcp.breakWith(what.peer, what.heard);
      else {
        this.cancelAll();
        this.tcp.closeAll();
        if (what === "terminate") (this.ctx as MachineContext).terminated();
      }
    });
  }

  private attend(work: () => void): void {
    leaveHandler();
    work();
    for (let task = this.kernel.takeDue(); task !== undefined; task = this.kernel.takeDue()) task.run?.();
    const { next = Number.POSITIVE_INFINITY } = this.kernel;
    if (next >= this.armedMs) return;
    this.armedMs = next;
    this.ctx.setTimer("", Math.max(0, next - this.ctx.elapsed()));
  }

  protected scrape(node: NodeId, job: ScrapeJob, done: (scraped: Scraped) => void): () => void {
    const known = job.port ?? this.found.get(job);
    const ports = known === undefined ? [...this.portsOf(node)] : [known];
    let connection: Connection | undefined;
    const ask = (port: number, path: string, redirects: number): void => {
      const end = (scraped: Scraped): void => {
        connection!.close();
        if ("page" in scraped) this.found.set(job, port);
        if ("error" in scraped && ports.length > 0) ask(ports.shift()!, job.path, 0);
        else done(scraped);
      };
      const fail = (why: string): void => end({ error: `GET ${node}:${port}${path} ${why}` });
      let hasResponse = false;
      const reader = new MessageReader("RESPONSE", (response) => {
        hasResponse = true;
        const { status } = response;
        const { location = "", "content-type": type = "" } = response.headers;
        if (status >= 300 && status < 400 && location.startsWith("/") && redirects < maxRedirects) {
          connection!.close();
          ask(port, location, redirects + 1);
        } else if (status !== 200) fail(`answered ${status}`);
        else if (!knownTypes.test(type)) fail(`answered with the Content-Type "${type}", and Prometheus 3 needs text/plain`);
        else end({ page: bodyOf(response).toString() });
      });
      const request = `GET ${path} HTTP/1.1\r\nHost: ${node}:${port}\r\nUser-Agent: Prometheus/3\r\nAccept: ${accepted}\r\nConnection: close\r\n\r\n`;
      connection = this.tcp.connect(node, port, {
        ...deaf,
        connected: () => void connection!.write(Buffer.from(request)),
        data: (bytes) => reader.read(bytes),
        ended: () => {
          reader.end();
          if (!hasResponse) fail("was closed without an answer");
        },
        failed: (code) => fail(`failed with ${code}`),
      });
    };
    if (ports.length === 0) done({ error: `${node} listens on no port` });
    else ask(ports.shift()!, job.path, 0);
    return () => connection?.reset();
  }

  /** Accepts every export, and keeps those of spans. */
  private collect(connection: Connection): void {
    const reader = new MessageReader("REQUEST", (request) => {
      const isJson = request.headers["content-type"]?.includes("json") === true;
      if (request.url.includes("/v1/traces")) {
        const body = bodyOf(request).toString("latin1");
        this.run.log.push({ kind: "spans", atMs: this.run.nowMs(), node: connection.peer, isJson, body });
      }
      const [type, response] = isJson ? ["json", "{}"] : ["x-protobuf", ""];
      connection.write(
        Buffer.from(
          `HTTP/1.1 200 OK\r\nContent-Type: application/${type}\r\nContent-Length: ${response.length}\r\n\r\n${response}`,
        ),
      );
    });
    connection.end = { ...deaf, data: (bytes) => reader.read(bytes), ended: () => connection.close() };
  }
}

const deaf: SocketEnd = { connected() {}, data() {}, ended() {}, failed() {}, drained() {} };

/** Bytes that cannot be unpacked stay as they are, and fail where they are read. */
function bodyOf({ headers, body }: HttpMessage): Buffer {
  const bytes = Buffer.concat(body);
  try {
    return headers["content-encoding"] === "gzip" ? gunzipSync(bytes) : bytes;
  } catch {
    return bytes;
  }
}
