import { expect, it } from "vitest";
import { limitsOf, parseProject, settingsWithoutEffect } from "./model.ts";

const parse = (a: object, ignore: string[] = [], b: object = {}) => parseProject({ name: "p", services: { a, b } }, ignore);

it("accepts the keys that are harmless in a simulation, and lists them", () => {
  const keys = { cap_add: ["IPC_LOCK"], privileged: true, security_opt: ["seccomp=unconfined"], dns: ["192.0.2.1"] };
  const project = parse({ ...keys, network_mode: "none", ulimits: { nofile: 9, memlock: -1 } });
  expect(settingsWithoutEffect(project)).toEqual([...Object.keys(keys), "network_mode: none"]);
  expect(limitsOf(project.services["a"]!)).toEqual(["ulimits.memlock"]);
});

it("lists external volumes and IPv6 as without effect, if they are turned on", () => {
  const listed = (isOn: boolean): string[] => {
    const more = { networks: { n: { enable_ipv6: isOn } }, volumes: { v: { external: isOn } } };
    return settingsWithoutEffect(parseProject({ name: "p", services: { a: {} }, ...more }, []));
  };
  expect([listed(true), listed(false)]).toEqual([["networks.enable_ipv6", "volumes.external"], []]);
});

it.each([{ network_mode: "host" }, { network_mode: "service:b" }, { pid: "service:b" }, { volumes_from: ["b"] }])(
  "does not suggest ignoring %j, but obeys if it is ignored",
  (keys) => {
    const [key] = Object.keys(keys) as [string];
    expect(() => parse({ ...keys })).toThrow(`For \`${key}\`: `);
    expect(() => parse({ ...keys })).not.toThrow("ignore");
    expect(parse({ ...keys }, [key]).services["a"]).not.toHaveProperty(key);
  },
);

it("suggests ignoring only the other keys", () => {
  expect(() => parse({ network_mode: "host", uts: "host" })).toThrow('add ignore: ["uts"] to');
});

it("accepts the host's network for a single service", () => {
  expect(parseProject({ name: "p", services: { a: { network_mode: "host" } } }, []).services).toHaveProperty("a");
});

it("refuses a name server that is one of the services", () => {
  const server = { networks: { default: { ipv4_address: "10.5.0.2" } } };
  expect(() => parse({ dns: ["10.5.0.2"] }, [], server)).toThrow("does not forward names");
  expect(parse({ dns: ["10.5.0.2"] }, ["dns"], server).services["a"]!.dns).toBeUndefined();
});

it("refuses a relative path in a container, as Docker does", () => {
  const volumes = (...targets: string[]) => ({ volumes: targets.map((target) => ({ type: "volume", source: "v", target })) });
  expect(() => parse(volumes("/data", "data"))).toThrow(
    "absolute path in the container in entry 2 of `volumes` of the service a",
  );
  expect(() => parse({}, [], { tmpfs: ["./run:size=1m"] })).toThrow("entry 1 of `tmpfs` of the service b");
  expect(() => parse({ ...volumes("/data"), tmpfs: ["/run:size=1m"] })).not.toThrow();
});
