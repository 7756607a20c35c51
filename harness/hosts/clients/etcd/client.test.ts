import { describe, expect, it } from "vitest";
import type { Service } from "../client.ts";
import { etcd } from "./client.ts";
import { errorOf } from "./gateway.ts";

const suggest = (service: Partial<Service>) =>
  etcd.suggest({ name: "etcd1", image: "local", command: [], env: {}, ports: [], ...service });

describe("errors", () => {
  it.each([
    ["etcdserver: too many requests", "NotDone"],
    ["etcdserver: invalid auth token", "NotDone"],
    ["raft proposal dropped", "NotDone"],
    ["etcdserver: mvcc: database space exceeded", "Error"],
    ["etcdserver: request timed out", "Error"],
    ["etcdserver: leader changed", "Error"],
    ["etcdserver: server stopped", "Error"],
  ])("%s is a %s", (message, name) => {
    // The bodies of 3.3, and of 3.6.
    expect(errorOf(503, JSON.stringify({ error: message, code: 14 }))).toMatchObject({ name, message });
    expect(errorOf(503, JSON.stringify({ code: 14, message }))).toMatchObject({ name, message });
  });

  it("leaves the outcome of a proxy's error unknown", () => {
    expect(errorOf(502, "<html>Bad Gateway</html>")).toMatchObject({ name: "Error", message: "HTTP status 502" });
  });

  it("names the setting of a missing gateway", () => {
    expect(errorOf(404, "404 page not found").message).toContain("enable-grpc-gateway");
  });
});

describe("suggest", () => {
  it("recognizes the image or the command", () => {
    expect(suggest({ image: "quay.io/coreos/etcd:v3.5.9" })).toEqual({ scheme: "etcd", port: 2379 });
    expect(suggest({ image: "patroni", command: ["/entrypoint.sh", "etcd", "--name", "etcd1"] })?.port).toBe(2379);
  });

  it("takes the port that other containers reach", () => {
    const command = ["/usr/local/bin/etcd", "--listen-client-urls", "http://127.0.0.1:2379,http://0.0.0.0:4001"];
    expect(suggest({ command })?.port).toBe(4001);
    expect(suggest({ image: "etcd", env: { ETCD_LISTEN_CLIENT_URLS: "http://0.0.0.0:12379" } })?.port).toBe(12379);
  });

  it("uses TLS if no port is without it", () => {
    const env = { ETCD_LISTEN_CLIENT_URLS: "https://0.0.0.0:2379,http://127.0.0.1:4001" };
    expect(suggest({ image: "etcd", env })).toEqual({ scheme: "etcd", port: 2379, options: { tls: "true" } });
  });

  it("takes Bitnami's password", () => {
    const env = { ETCD_ROOT_PASSWORD: "secret" };
    expect(suggest({ image: "bitnami/etcd:3.5", env })).toMatchObject({ user: "root", password: "secret" });
  });

  it("ignores tools and users of etcd", () => {
    expect(suggest({ image: "evildecay/etcdkeeper" })).toBeUndefined();
    expect(suggest({ image: "quay.io/coreos/etcd", command: ["etcdctl", "member", "list"] })).toBeUndefined();
    expect(suggest({ command: ["server", "--store", "etcd", "--endpoints", "http://etcd:2379"] })).toBeUndefined();
  });
});
