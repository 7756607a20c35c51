import { expect, it } from "vitest";
import { runPage } from "../testing/pages.ts";

it("ends Atomics.waitAsync at its timeout, or when another thread notifies its cell", async () => {
  const worker = `onmessage = async ({ data: cells }) => {
    console.log(Atomics.waitAsync(cells, 0, 1).value, await Atomics.waitAsync(cells, 0, 0, 50).value);
    console.log(await Atomics.waitAsync(cells, 1, 0).value, cells.join());
  };`;
  const page = `const share = () => new Int32Array(new WebAssembly.Memory({ initial: 1, maximum: 1, shared: true }).buffer, 0, 2);
    const cells = share();
    new Worker(new URL("./worker.js", import.meta.url)).postMessage(cells);
    const other = share();
    setTimeout(() => console.log(Atomics.notify(other, 1), Atomics.notify(cells, 0), Atomics.notify(cells, 1)), 500);`;
  const { lines } = await runPage({ page, files: { "worker.js": worker } });
  expect(lines("tab")).toEqual(["not-equal timed-out", "0 0 1", "ok 0,0"]);
});
