/** The real etcd, API server and controller manager, on loopback and without any kubelet. */

import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { authority, issue } from "../../../nodejs/tls/testing/certificates.ts";

export const missingPrograms = (): string[] =>
  ["etcd", "kube-apiserver", "kube-controller-manager"].filter((name) => spawnSync("which", [name]).status !== 0);

async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, "127.0.0.1"));
  await Promise.all(servers.map((server) => once(server, "listening")));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), "close")));
  return ports;
}

export class RealCluster {
  readonly folder = mkdtempSync(join(tmpdir(), "seedquake-cluster-"));
  private readonly token = randomUUID();
  private readonly pair = issue("api", { extensions: [...authority, "subjectAltName=IP:127.0.0.1"] });
  private readonly children: ChildProcess[] = [];
  private server = "";
  private printed = "";

  async start(): Promise<void> {
    const [clients, peers, port] = await freePorts(3);
    const [etcd, peer] = [clients, peers].map((one) => `http://127.0.0.1:${one}`);
    this.server = `https://127.0.0.1:${port}`;
    const kubeconfig = {
      clusters: [{ name: "test", cluster: { server: this.server, "certificate-authority": "cert.pem" } }],
      users: [{ name: "test", user: { token: this.token } }],
      contexts: [{ name: "test", context: { cluster: "test", user: "test" } }],
      "current-context": "test",
    };
    const { cert, key } = this.pair;
    const tokens = `${this.token},test,test,system:masters\n`;
    const files = { "cert.pem": cert, "key.pem": key, tokens, kubeconfig: JSON.stringify(kubeconfig) };
    for (const [name, contents] of Object.entries(files)) writeFileSync(join(this.folder, name), contents);
    this.run(
      `etcd --data-dir=etcd --listen-client-urls=${etcd} --advertise-client-urls=${etcd} --listen-peer-urls=${peer}
      --initial-advertise-peer-urls=${peer} --initial-cluster=default=${peer}`,
    );
    this.run(
      `kube-apiserver --etcd-servers=${etcd} --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=${port}
      --tls-cert-file=cert.pem --tls-private-key-file=key.pem --token-auth-file=tokens --anonymous-auth=false
      --service-account-key-file=cert.pem --service-account-signing-key-file=key.pem --service-account-issuer=${this.server}
      --service-cluster-ip-range=10.96.0.0/24 --endpoint-reconciler-type=none --disable-admission-plugins=ServiceAccount`,
    );
    while ((await this.call("GET", "/api/v1/namespaces/default").catch(() => undefined)) === undefined) {
      if (this.children.some(({ exitCode }) => exitCode !== null)) throw new Error(`a server has ended: ${this.printed}`);
      await setTimeout(200);
    }
    this.run(
      `kube-controller-manager --kubeconfig=kubeconfig --secure-port=0 --leader-elect=false --kube-api-qps=200
      --controllers=statefulset,deployment,replicaset,endpointslice`,
    );
  }

  async stop(): Promise<void> {
    const running = this.children.filter((child) => child.kill("SIGKILL"));
    await Promise.all(running.map((child) => once(child, "exit")));
    rmSync(this.folder, { recursive: true, force: true });
  }

  /** A PATCH merges. Rejects unless the status is a success. */
  async call<T>(method: string, path: string, body?: object): Promise<T> {
    const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
    const headers = { authorization: `Bearer ${this.token}`, "content-type": type };
    const sent = request(this.server + path, { method, headers, ca: this.pair.cert }).end(body && JSON.stringify(body));
    const [response] = await once(sent, "response");
    const result = await text(response);
    if (response.statusCode >= 300) throw new Error(`${method} ${path}: ${result}`);
    return JSON.parse(result);
  }

  /** It gets none of this process's settings, so that it cannot find another cluster. */
  private run(line: string): void {
    const [program, ...args] = line.split(/\s+/);
    const env = { PATH: process.env["PATH"], HOME: this.folder };
    const child = spawn(program!, args, { cwd: this.folder, env, stdio: ["ignore", "ignore", "pipe"] });
    child.stderr.on("data", (chunk) => {
      this.printed = (this.printed + chunk).slice(-4_000);
    });
    this.children.push(child);
  }
}
