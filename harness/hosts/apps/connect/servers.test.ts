import { describe, expect, it } from "vitest";
import { redis } from "../../clients/redis/client.ts";
import { hostsOfProject } from "../../containers/compose/connectable.ts";
import { parseProject } from "../../images/compose/model.ts";
import { findDrivers } from "./drivers.ts";
import { findServers } from "./servers.ts";

const services = {
  db1: { hostname: "first" },
  db2: { container_name: "demo-db2" },
  db3: {},
  proxy: { networks: { default: { aliases: ["entry"] } }, ports: [{ target: 5000, published: "15432" }] },
  web: { scale: 2 },
};
const project = parseProject({ name: "demo", services }, []);
const roles = Object.entries({ db: ["db1", "db2", "db3"], web: ["web-1", "web-2"], proxy: ["proxy"] }).map(([name, names]) => ({
  ...{ name, names, nodes: names.length },
  ...{ directory: "/", files: "", secretFiles: [] },
}));

function find(list: string, declared: readonly string[] = []) {
  const hosts = list.split(",").map((host) => ({ name: host.split(":")[0]!, port: Number(host.split(":")[1]) || undefined }));
  const servers = findServers(hosts, 5432, { roles, declared, platform: hostsOfProject(project) });
  return { ...servers, roles: servers.roles.map((role) => `${role.name}: ${Object(role).names}`) };
}

describe("the hosts of a connection string", () => {
  it.each([
    ["proxy", "proxy: proxy"],
    ["entry", "proxy: proxy"],
    ["db", "db: db1,db2,db3"],
    ["db3,first,demo-db2", "db: db1,db2,db3"],
    ["web", "web: web-1,web-2"],
  ])("%s makes a role the first, and keeps the others", (hosts, first) => {
    expect(find(hosts)).toMatchObject({ roles: { 0: first, length: 3 }, notes: [] });
  });

  it("form a role of their own if they are part of one, or of several", () => {
    expect(find("db1")).toMatchObject({
      roles: ["db1: db1", "db: db2,db3", "web: web-1,web-2", "proxy: proxy"],
      notes: [expect.stringContaining("does not name db2, db3")],
    });
    expect(find("db1,db2,proxy").roles).toEqual(["servers: db1,db2,proxy", "db3: db3", "web: web-1,web-2"]);
    expect(() => find("db1", ["db"])).toThrow("name that role as the host");
  });

  it("have a port each", () => {
    expect(find("db1:1,db2,db3:3").ports).toEqual({ db1: 1, db2: 5432, db3: 3 });
  });

  it("are refused unless seedquake starts them", () => {
    expect(() => find("db.example.com")).toThrow(/only the servers that seedquake starts.*db1.*proxy/);
    expect(() => find("localhost:15432")).toThrow("write proxy:5000, which publishes the port 15432");
    expect(() => find("db,db2")).toThrow("db2 is among the hosts twice");
  });
});

it("a missing driver is named with the command that installs its package", () => {
  expect(findDrivers(redis, [])).toEqual({ files: [expect.stringContaining("ioredis")], install: undefined, notes: [] });
  const modules = ["ioredis", "@absent/driver/promise", "@absent/driver"];
  expect(findDrivers({ ...redis, modules }, []).install).toBe("npm install --save-dev @absent/driver");
});
