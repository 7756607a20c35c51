import * as fc from "fast-check";
import { expect, it } from "vitest";
import { parseRecord, RecordSplitter } from "./records.ts";

it("finds the objects of a stream, however it is formatted and divided", () => {
  const objects = fc.array(fc.dictionary(fc.string(), fc.jsonValue()));
  const property = fc.property(
    objects,
    fc.nat(2),
    fc.constantFrom("", "\n", "\r\n"),
    fc.integer({ min: 1, max: 50 }),
    (values, indent, gap, size) => {
      const texts = values.map((value) => JSON.stringify(value, undefined, indent));
      const stream = texts.join(gap);
      const splitter = new RecordSplitter();
      const found: string[] = [];
      for (let at = 0; at < stream.length; at += size) found.push(...splitter.add(stream.slice(at, at + size)));
      expect(found).toEqual(texts);
    },
  );
  fc.assert(property, { seed: 1 });
});

it("goes on after a line that is no object", () => {
  expect(new RecordSplitter().add('text\n{"a": "b}\n{}\n')).toEqual(["text", '{"a": "b}', "{}"]);
});

it.each([
  ['"condition": false', { kind: "always", holds: false }],
  ['"condition": false, "hit": false', { holds: undefined }],
  ['"assert_type": "reachability", "must_hit": false, "condition": true', { kind: "unreachable", holds: false, isGoal: false }],
  ['"assert_type": "reachability"', { kind: "reachable", holds: true }],
  [
    '"condition": true, "details": [NaN, "NaN", 18446744073709551615, 0.12345678901234568]',
    { details: ["NaN", "NaN", "18446744073709551615", 0.12345678901234568] },
  ],
  ['"condition": true, "location": {"file": "a.go", "begin_line": 7}', { sourceLine: "a.go:7" }],
  ['"condition": true, "location": {"file": "file", "begin_line": 0}', { sourceLine: undefined }],
])("reads %s", (fields, assertion) => {
  expect(parseRecord(`{"antithesis_assert": {"message": "m", ${fields}}}`)).toMatchObject({ assertion });
});

it.each(['{"message": "m"}', '{"condition": false}', '{"message": "m", "condition": 0}', "null", "{"])("refuses %s", (fields) => {
  expect(parseRecord(`{"antithesis_assert": ${fields}}`).kind).toBe("malformed");
});

it("ignores the Go SDK's own complaint about a build without cgo", () => {
  const fields = { message: "Go application under test compiled with CGO enabled", condition: false };
  const kindAt = (location: object): string => parseRecord(JSON.stringify({ antithesis_assert: { ...fields, location } })).kind;
  expect(kindAt({ file: "", begin_line: 0 })).toBe("other");
  expect(kindAt({ file: "main.go", begin_line: 7 })).toBe("assertion");
});
