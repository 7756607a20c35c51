import { expect, it } from "vitest";
import { unavailable } from "../testing/fake-maintenance.ts";
import { maintenance } from "./maintenance.ts";

/** Compacts through a gateway at revision 7. `error`: its response to the compaction. */
function compact(workload: string, error?: string) {
  const sent: string[] = [];
  const call = async (path: string, body: object) => {
    if (path === "kv/range") return { header: { revision: "7" } };
    if (error !== undefined) throw new Error(error);
    return sent.push(`${path} ${JSON.stringify(body)}`);
  };
  const asked = { connection: { call, key: () => "" }, run: { workload } };
  return { sent, result: maintenance["compact"]!.perform(asked as never, { f: "compact" }) };
}

it("compacts up to the current revision", async () => {
  const { sent, result } = compact("register");
  expect([await result, sent]).toEqual([7, ['kv/compaction {"revision":7}']]);
});

it("does not compact while clients may have a watch open", async () => {
  const { sent, result } = compact("watch");
  await expect(result).rejects.toMatchObject(unavailable("it could pass a watch that another client has open"));
  expect(sent).toEqual([]);
});

it("says which right the user lacks", async () => {
  const { result } = compact("register", "etcdserver: permission denied");
  await expect(result).rejects.toMatchObject(unavailable("the user lacks the role root"));
});
