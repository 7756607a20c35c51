import { describe, expect, it } from "vitest";
import { allowLine, classOf } from "../observations/allow.ts";
import { observationCodes, observationRows } from "../observations/codes/index.ts";
import { sameKind } from "./failure/shrink/search.ts";
import { KnownViolations, withKnown } from "./known-findings.ts";
import { decideWithObservations } from "./observed.ts";

const valid = { verdict: "valid" };
const invalid = { verdict: "invalid", violation: { check: "linearizable" } };
const ofClass = (name) =>
  observationCodes
    .filter((code) => observationRows[code].class === name && !observationRows[code].needsViolation)
    .map((code) => ({ code, text: code }));
const decide = (checked, observations, allow = [], pass = (finding) => finding) =>
  decideWithObservations(checked, { scenario: { allow }, observations, endUs: 9, known: { pass, crashedNodes: new Set() } })
    .finding;

describe("the verdict of a run", () => {
  const verdicts = { lacking: "unknown", failure: "invalid" };

  const besideViolations = observationCodes.filter((code) => observationRows[code].needsViolation);

  it.each(besideViolations)("is changed by %s only if it is a violation, and that is not allowed", (code) => {
    const observations = [{ code, text: "it happened" }];
    expect(decide(valid, observations)).toBe(valid);
    expect(decide(invalid, observations).verdict).toBe("unknown");
    expect(decide(invalid, observations, [{ code }])).toBe(invalid);
  });

  it.each(observationCodes.filter((code) => !besideViolations.includes(code)))(
    "follows the class of %s, unless it is allowed",
    (code) => {
      const observations = [{ code, text: "it happened" }];
      expect(decide(valid, observations).verdict).toBe(verdicts[observationRows[code].class] ?? "valid");
      expect(decide(valid, observations, [{ code }])).toBe(valid);
    },
  );

  it("is open if the simulation lacks something, and names a violation that may follow from that", () => {
    const [lacking] = ofClass("lacking");
    const observations = [...ofClass("failure"), lacking];
    expect(decide(valid, observations)).toMatchObject({ verdict: "unknown", sentence: lacking.text });
    expect(decide(invalid, observations).sentence).toContain("also violates linearizable");
    expect(decide(invalid, observations, [{ code: lacking.code }])).toBe(invalid);
  });

  it("is the earliest failure that is not known", () => {
    const [{ code }] = ofClass("failure");
    const failures = [7, 3, 5].map((atUs) => ({ code, text: `at ${atUs}`, atUs }));
    expect(decide(valid, failures).violation).toMatchObject({ sentence: "at 3", atUs: 3 });
    const unlessKnown = (finding) => (finding.violation.atUs === 3 ? valid : finding);
    expect(decide(valid, failures, [], unlessKnown).violation.atUs).toBe(5);
  });

  it("is another failure at another place, for shrinking and for a baseline", () => {
    const hung = ["GET /a", "GET /b"].map((place) => ({ code: "hung-request", text: place, place }));
    const [a, b] = hung.map((one) => decide(valid, [one]).violation);
    expect([sameKind(a, a), sameKind(a, b)]).toEqual([true, false]);
    const known = new KnownViolations(withKnown({ servers: [] }, [a]), { history: [] });
    expect(decide(valid, hung, [], (finding) => known.pass(finding)).violation).toEqual(b);
  });
});

describe("allow", () => {
  const code = "operation-never-succeeded";
  const observation = { code, text: "f(x) failed", example: "on n2", place: "src/app.js:12" };

  it.each([
    [{ at: "src/app.js:12" }, true],
    [{ at: "src/app.js" }, true],
    [{ at: "src" }, true],
    [{ at: "app.js:12" }, true],
    [{ at: "src/app.js:1" }, false],
    [{ at: "sr" }, false],
    [{ matching: "on n[12]" }, true],
    [{ at: "src", matching: "on n3" }, false],
    [{ code: "unplanned-exit" }, false],
  ])("with %j accepts an observation: %s", (entry, isAllowed) => {
    expect(classOf(observation, [{ code, ...entry }]) === "allowed").toBe(isAllowed);
  });

  it("has a line that keeps the earlier entries, and quotes the user's text", () => {
    const item = { code, text: "f(x) failed", item: "f(x)" };
    expect(allowLine([observation, item, item], [{ code: "unplanned-exit" }])).toBe(
      `allow: [unplanned-exit, { code: ${code}, at: "app.js:12" }, { code: ${code}, matching: "f\\\\(x\\\\)" }]`,
    );
  });
});
