import { execFileSync } from "node:child_process";
import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { installedFiles, shellFiles, writeArchive } from "../../../hosts/images/testing/build.ts";
import { project } from "../../../hosts/live/testing/project.ts";

/** It serves one page. */
const webImage = (name: string) => ({
  name,
  layers: [shellFiles(), [{ name: "index.html", mode: 0o644, body: "ok" }]],
  settings: {
    Cmd: ["sh", "-c", "trap exit TERM; httpd -f -h / & wait"],
    Healthcheck: { Test: ["CMD-SHELL", "wget -qO- localhost/gone || true"] },
  },
});
const redisImage = () => ({ name: "redis:7", layers: [shellFiles(), installedFiles(["redis-server", "getent"])] });

describe("a stack with an HTTP service", () => {
  const { folder, write, read, startWith } = project();
  const noEngine = { DOCKER_HOST: `unix://${folder}/none`, CONTAINER_HOST: `unix://${folder}/none` };
  const init = (...args: string[]) => startWith(noEngine, "init", ...args, "--time", "10m").ended;
  const scenariosOf = (name: string): string[] => readdirSync(join(folder, name, "scenarios"));

  it("loses only that scenario without its image, and then gets the URL that works", async () => {
    write(
      "shop/compose.yaml",
      "services:",
      '  web: { build: ., ports: ["8000:80"], depends_on: { migrate: { condition: service_completed_successfully } } }',
      '  migrate: { build: ., command: "true", depends_on: [db] }',
      '  db: { image: "redis:7", command: redis-server --protected-mode no }',
    );
    await writeArchive(join(folder, "shop/images.tar"), [redisImage()]);
    const without = await init("shop", "--no-search");
    expect(without).toMatchObject({
      status: 0,
      said: expect.stringMatching(/the image shop-.*saw db .primary.*compose.yaml build/),
    });
    expect(scenariosOf("shop")).toEqual(["http.yaml.draft", "services.yaml"]);

    await writeArchive(join(folder, "shop/images.tar"), [redisImage(), webImage("shop-web"), webImage("shop-migrate")]);
    const { said } = await init("shop", "--no-search");
    expect(said).toMatch(/tried http:..web.gone: status 404.*confirmed the URL http:..web\/, from the published port/);
    expect(read("shop/scenarios/http.yaml")).toContain("connect: http://web/\n");
    expect(scenariosOf("shop")).toEqual(["http.yaml", "services.yaml"]);
  });

  it("gets the URL that reaches its store, a reboot, and the last word", async () => {
    const serve = `read -r _ path _; while read -r line && [ $$\{#line} -gt 1 ]; do :; done
      [ $$path != /ready ] || echo QUIT | nc db 6379 >/dev/null; printf 'HTTP/1.0 200 OK\\r\\n\\r\\nok'`;
    const web = { image: "own", ports: ["8000:80"], restart: "always", depends_on: ["db"] };
    const services = {
      web: { ...web, command: ["nc", "-ll", "-p", "80", "-e", "sh", "-c", serve] },
      db: { image: "redis:7", command: "redis-server --protected-mode no" },
    };
    write("reach/compose.yaml", JSON.stringify({ services }));
    await writeArchive(join(folder, "reach/images.tar"), [redisImage(), { name: "own", layers: [shellFiles()] }]);
    const { said } = await init("reach", "--no-search", "--workers", "1");
    expect(said).toContain("confirmed the URL http://web/ready, from a trial in which it reached db");
    expect(said.trim()).toMatch(/to test the store by itself .* next npx seedquake run \S*http.yaml$/);
    expect(read("reach/scenarios/http.yaml")).toContain("host-failure, reboot]");
  });

  it("gets a table for the chart of `helm create`", async () => {
    write("new/values.yaml", "{ image: { tag: own }, ingress: { enabled: true } }");
    execFileSync("helm", ["create", join(folder, "new/site")]);
    await writeArchive(join(folder, "new/images.tar"), [webImage("nginx:own")]);
    const { status, said } = await init("new", "--app", "site");
    expect(status, said).toBe(0);
    expect(said).toContain("confirmed the URL http://release-site/#host=chart-example.local, from the Ingress");
    expect(said).toMatch(/release-site: is killed and restarts +[\d.]+ s/);
  });

  it("is not suggested for a run if it fails to start", async () => {
    write("broken/compose.yaml", 'services: { web: { image: own, command: "false", ports: ["8000:80"] } }');
    await writeArchive(join(folder, "broken/images.tar"), [webImage("own")]);
    const { said } = await init("broken");
    expect(said).toMatch(/still needed: .* next .*`init` again/);
    expect(said).not.toContain("seedquake run");
  });

  it("is not assumed behind a port with another protocol", async () => {
    write("other/compose.yaml", 'services: { db: { image: own, command: "nc -ll -p 8080 -e cat", ports: [8080] } }');
    await writeArchive(join(folder, "other/images.tar"), [{ name: "own", layers: [shellFiles()] }]);
    await init("other");
    expect(scenariosOf("other")).toEqual(["commands", "services.yaml"]);
  });

  it("is absent from the example chart, whose store gets its password", async () => {
    cpSync(join(import.meta.dirname, "../../../../scenarios/kubernetes/chart"), join(folder, "example/chart"), {
      recursive: true,
    });
    await writeArchive(join(folder, "example/images.tar"), [redisImage()]);
    const { status, said } = await init("example", "--app", "chart", "--no-search");
    expect(status, said).toBe(0);
    expect(said).toContain("release-0 (primary)");
    expect(scenariosOf("example")).toEqual(["pods.yaml"]);
  });
});
