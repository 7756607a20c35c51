import { describe, expect, it } from "vitest";
import { decodeText, encodeText } from "../abi/text.ts";
import { type ErrorName, Failure, fail } from "../failure.ts";
import { Choices, Flags } from "../support.ts";
import type { Task } from "../task.ts";
import { MissingFeatures } from "./missing.ts";

describe("a missing feature", () => {
  const met = (survived?: Set<string>): MissingFeatures => {
    const missing = new MissingFeatures({ survived });
    missing.record("the system call tee", 100);
    return missing;
  };

  it("explains a death soon after it, and a later one only if the program quotes its error", () => {
    expect(met().explainDeath(600, ["giving up"])).toMatch(/^has ended after it used the system call tee.*\(giving up\)/);
    expect(met().explainDeath(5_000, ["giving up"])).toBeUndefined();
    expect(met().explainDeath(5_000, ["tee: Function not implemented"])).toContain("the system call tee");
  });

  it("does not hide the failure of a restart, if the first start did without it", () => {
    const survived = new Set<string>();
    met(survived).onListen(100);
    expect(met(survived).explainDeath(101, ["the log is corrupt"])).toBeUndefined();
    expect(met(new Set()).explainDeath(101, ["the log is corrupt"])).toBeDefined();
  });

  it("does not explain a crash by an old warning, once the program has accepted a connection or has started before", () => {
    const survived = new Set<string>();
    const [missing, lines] = [met(survived), ["tee: Function not implemented, so data is copied"]];
    missing.onAccept(110);
    expect(missing.explainDeath(120, lines)).toBeDefined();
    missing.onAccept(300);
    expect(missing.explainDeath(310, lines)).toBeUndefined();
    expect(met(survived).explainDeath(101, lines)).toBeUndefined();
  });

  it("may be a file of the system that the last words name", () => {
    const missing = new MissingFeatures({});
    missing.recordAbsentPath("/etc/machine-id");
    expect(missing.explainDeath(0, ["open /data/log: no such file or directory"])).toBeUndefined();
    expect(missing.explainDeath(0, ["open /etc/machine-id: no such file or directory"])).toContain("the file /etc/machine-id");
  });
});

describe("the table", () => {
  function outcomeOf(features: Flags | Choices, value: number): string {
    const unsupported = (what: string): never => {
      throw new Error(what);
    };
    try {
      features.check(
        {
          kernel: { unsupported, absent: (_tid: number, _what: string, error: ErrorName) => fail(error) },
        } as unknown as Task,
        value,
      );
      return "supported";
    } catch (error) {
      return error instanceof Failure ? error.code : (error as Error).message;
    }
  }

  it("refuses missing and unknown flags by name, and absent ones silently", () => {
    const flags = new Flags("open", { A: 1, B: 2 }, { missing: { C: 4 }, absent: { D: 8 } });
    expect([0, 3, 5, 9, 17].map((value) => outcomeOf(flags, value))).toEqual([
      "supported",
      "supported",
      "open with C",
      "EINVAL",
      "open with the flags 0x10",
    ]);
  });

  it("does so for options too", () => {
    const choices = new Choices("ioctl", { A: 1 }, { missing: { B: 2 }, absent: { C: 3 }, error: "ENOTTY" });
    expect([1, 2, 3, 255].map((value) => outcomeOf(choices, value))).toEqual([
      "supported",
      "ioctl with B",
      "ENOTTY",
      "ioctl with the value 0xff",
    ]);
  });
});

it("a path keeps bytes that are not UTF-8", () => {
  for (const hex of ["61ff62", "c3a9c3", "f09f9880f09f", "eda080"])
    expect(encodeText(decodeText(Buffer.from(hex, "hex"))).toString("hex")).toBe(hex);
});
