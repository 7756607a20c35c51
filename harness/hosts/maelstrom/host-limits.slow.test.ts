/** What a simulated JavaScript node can use of its machine, and that a limit of the simulation is never its violation. */

import { expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, start, read } = project();

write("greeting.txt", "hello");
write(".hidden", "secret");
write(
  "node.cjs",
  'const fs = require("node:fs"), { execSync } = require("node:child_process"), { DOES } = process.env;',
  'if (fs.readFileSync(__dirname + "/greeting.txt", "utf8").trim() !== "hello") throw new Error("wrong file");',
  'if (DOES === "hidden") fs.readFileSync(__dirname + "/.hidden");',
  'if (DOES === "absent") fs.readFileSync(__dirname + "/absent.txt");',
  'if (DOES === "uncaught") execSync("true");',
  'if (DOES === "socket") require("node:dgram").createSocket("udp4").send("x", 7000);',
  'if (DOES === "blocks") for (;;) fs.readSync(0, Buffer.alloc(9));',
  'const tryChild = () => { try { return execSync("true"); } catch { return "failed"; } };',
  'if (DOES === "probes") tryChild();',
  'const readHidden = () => { try { fs.readFileSync(".hidden"); } catch (error) { throw new Error("no settings: " + error.message); } };',
  'if (DOES === "deleted") fs.writeFileSync(".hidden", "own"), fs.unlinkSync(".hidden");',
  'if (DOES === "namesake") fs.existsSync(".hidden");',
  'const udp = (options) => require("node:dgram").createSocket({ type: "udp4", ...options }).on("error", () => {});',
  'if (DOES === "multicast") try { udp().bind(7000).addMembership("224.0.0.251"); } catch {}',
  'if (DOES === "serves-udp") udp().bind(7000, tryChild);',
  'if (DOES === "shares-port") for (const _ of [1, 2]) udp({ reuseAddr: true }).bind(7000);',
  "let echoes = 0;",
  "function respond(line) {",
  "  const { src, dest, body } = JSON.parse(line);",
  '  const isLate = body.type === "echo" && ++echoes > 2;',
  '  if (isLate && ["late", "deleted"].includes(DOES)) readHidden();',
  '  if (isLate && DOES === "namesake") fs.readFileSync("/data/.hidden");',
  '  const isWrong = ["probes", "multicast", "serves-udp", "shares-port"].includes(DOES) && dest === "n1";',
  '  const echo = DOES === "caught" && body.type === "echo" ? tryChild() : isWrong ? "boo" : body.echo;',
  '  fs.writeSync(1, JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id, echo } }) + "\\n");',
  "}",
  'const input = fs.createReadStream(DOES === "path" ? "/dev/stdin" : null, { ...(DOES !== "path" && { fd: 0 }), highWaterMark: 16 });',
  'require("node:readline").createInterface({ input }).on("line", respond);',
);

/** For each case: whether its run is valid, invalid or unknown, and a part of the reason. */
const expected = {
  descriptor: ["valid", ""],
  path: ["valid", ""],
  hidden: ["unknown", ".hidden is in the project, but not on the simulated disk"],
  uncaught: ["unknown", "died of a refused call: node:child_process"],
  caught: ["unknown", "made a call that was refused: node:child_process"],
  socket: ["unknown", "sends data over a socket"],
  blocks: ["unknown", "waits for its standard input"],
  late: ["unknown", ".hidden is in the project, but not on the simulated disk"],
  multicast: ["unknown", "made a call that was refused: UDP broadcast and multicast"],
  "serves-udp": ["unknown", "made a call that was refused: node:child_process"],
  "shares-port": ["unknown", "made a call that was refused: several UDP sockets on port 7000"],
  deleted: ["invalid", "ENOENT"],
  namesake: ["invalid", "ENOENT"],
  absent: ["invalid", "ENOENT"],
  probes: ["unknown", "node:child_process cannot run"],
} as const;
write(
  "echo.yaml",
  "program: ./node.cjs",
  "workload: { echo: { operations: 9, within: 50ms } }",
  "runs: 1",
  "cases:",
  ...Object.keys(expected).map((name) => `  ${name}: { env: { DOES: ${name} } }`),
);

it("reads its input by descriptor and the files beside it, and has no verdict where it reaches a limit", async () => {
  await start("run", "echo.yaml", "--shrink", "none", "--workers", "1").ended;
  expect(JSON.parse(read("reports/summary.json")).campaigns).toMatchObject(
    Object.entries(expected).map(([name, [verdict, reason]]) => ({
      scenario: { case: name },
      [verdict]: 1,
      ...(reason !== "" && { reason: expect.stringContaining(reason) }),
    })),
  );
});
