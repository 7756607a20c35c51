/** replay --exec, through the command line. */

import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import { command, environment } from "../../../dev/testing/command.ts";
import { composeProject } from "../../../hosts/containers/common/testing/compose-project.ts";
import { unsupportedPlatform } from "../../../hosts/executables/limits.ts";
import { hasPrograms } from "../../../hosts/executables/testing/id-servers.ts";

describe.skipIf(unsupportedPlatform() !== undefined || !hasPrograms("busybox"))("a command in a container", () => {
  const { folder, describe: define } = composeProject();
  const service = (lines: string, more = {}) => ({ image: "shell", command: ["sh", "-c", lines], ...more });
  function exec(until: string, node: string, argv: string[] = [], input: string | Buffer = "") {
    const services = {
      test: service("sleep 15"),
      clock: service("for i in 1 2 3 4 5 6; do echo tick >> /tmp/ticks; sleep 1; done; sleep 1000", {
        environment: { COLOUR: "red" },
        user: "12",
      }),
      web: service("echo hello > /tmp/page; httpd -f -p 80 -h /tmp"),
    };
    const faults = [
      { kill: "web", at: "4s", for: "1s" },
      { pause: "web", at: "6s", for: "1s" },
      { partition: [["clock"], ["web"]], at: "8s", for: "1s" },
    ];
    define({ services }, { faults });
    const args = [command, "replay", "s.yaml", "--seed", "1", "--until", until, "--exec", node, "--", ...argv];
    const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: folder, env: environment, input });
    return { status, bytes: stdout, out: String(stdout), err: String(stderr) };
  }

  it("has the files of that moment, the node's user, environment and network, and its own streams and status", () => {
    const script = "wc -l < /tmp/ticks; id -u; echo $COLOUR; wget -qO- http://web/page; cat; echo wrong >&2; exit 42";
    const input = Buffer.of(0, 255, 13, 10);
    const { status, bytes, err } = exec("2500ms", "clock", ["sh", "-c", script], input);
    expect(bytes).toEqual(Buffer.concat([Buffer.from("3\n12\nred\nhello\n"), input]));
    expect(err).toMatch(/^on clock at 2\.5s\. The run is identical up to here and may differ afterwards.*\nwrong\n$/);
    expect(status).toBe(42);
  });

  it("lets time pass in a shell only while a command runs, and begins no further fault", () => {
    const { out, status } = exec(
      "2500ms",
      "clock",
      [],
      "wc -l < /tmp/ticks\nsleep 2\nwc -l < /tmp/ticks\nwget -qO- http://web/page\n",
    );
    expect(out.replaceAll("clock$ ", "")).toMatch(/3\n5\nhello\n/);
    expect(status).toBe(0);
  });

  it("keeps a partition in place", () => {
    const { status, out } = exec("8500ms", "clock", ["sh", "-c", "sleep 3; timeout 2 wget -qO- http://web/page"]);
    expect([status === 0, out]).toEqual([false, ""]);
  });

  it("explains why a command cannot run or end", () => {
    expect(exec("4500ms", "web", ["true"])).toMatchObject({ status: 2, err: expect.stringContaining("but it is down") });
    expect(exec("6500ms", "web", ["true"])).toMatchObject({ status: 2, err: expect.stringContaining("but it is paused") });
    expect(exec("1s", "web", ["absent"])).toMatchObject({
      status: 127,
      err: expect.stringContaining("absent cannot be executed"),
    });
    expect(exec("1s", "test", ["sleep", "30"])).toMatchObject({ status: 3, err: expect.stringContaining("has ended") });
  });
});
