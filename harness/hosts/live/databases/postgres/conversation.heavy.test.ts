/** How connections to PostgreSQL are cut into statements, and which tables those touch. */

import { beforeAll, expect, it } from "vitest";
import { letterOf, message, query, split, startup } from "../../../common/postgres-wire.ts";
import type { ClientPiece } from "../database.ts";
import { PostgresConversation } from "./conversation.ts";
import { loadParser } from "./names.ts";
import { tablesOf } from "./tables.ts";

beforeAll(loadParser);

const catalog = new Map([
  ["wallets", ""],
  ["Entries", ""],
  ["rich", "SELECT * FROM wallets"],
  ["call pay", 'INSERT INTO "Entries" SELECT id FROM rich'],
  ["deposits", ""],
  ["on write deposits", "SELECT pay()"],
  ["call charge", "DECLARE n int; BEGIN SELECT 1 INTO n FROM deposits; EXECUTE 'UPDATE public.wallets SET n = ''a'''; END"],
  ["owners", ""],
  ["on delete owners", "DELETE FROM owners; DELETE FROM wallets"],
]);
const ready = message("Z", "I");
const execute = (sql: string): Buffer[] => [
  message("P", `\0${sql}\0\0\0`),
  message("B", "\0".repeat(8)),
  message("E", "\0".repeat(5)),
];
const lettersOf = (piece: ClientPiece | undefined): string => split(piece!.bytes)[0].map(letterOf).join("");

function opened(): PostgresConversation {
  const conversation = new PostgresConversation((text) => tablesOf(text, catalog));
  conversation.fromClient(startup({ user: "app" }));
  conversation.next();
  conversation.fromServer(ready);
  return conversation;
}

it.each([
  ["SELECT * FROM public.wallets -- UPDATE wallets", ["wallets"], []],
  ["select 1 from WALLETS for update", [], ["wallets"]],
  [`UPDATE "Entries" SET note = 'DELETE FROM wallets'`, [], ["Entries"]],
  ["SELECT pay(1)", ["wallets"], ["Entries"]],
  ["SELECT pg_advisory_xact_lock(1)", [], ["advisory locks"]],
  ["INSERT INTO deposits VALUES (1)", ["wallets"], ["deposits", "Entries"]],
  ["DELETE FROM owners", [], ["owners", "wallets"]],
  ["INSERT INTO owners VALUES (1)", [], ["owners"]],
  ["SELECT pg_advisory_unlock_all(); RESET ALL", [], []],
  ["SELECT oid FROM pg_type", [], []],
  ["TABLE wallets", ["wallets"], []],
  ["SELECT $$it's$$ FROM wallets WHERE a = 'b'", ["wallets"], []],
  ["SELECT E'\\'', owners /* /* a */ FROM owners */ FROM wallets", ["wallets"], []],
  ["WITH owners AS (SELECT 1), wallets AS (TABLE wallets) SELECT * FROM owners, wallets", ["wallets"], []],
  [
    'WITH gone AS (DELETE FROM wallets RETURNING id) INSERT INTO "Entries" SELECT id FROM gone, owners',
    ["owners"],
    ["Entries", "wallets"],
  ],
  ["SELECT * FROM rich WHERE id IN (SELECT id FROM owners) FOR UPDATE", ["owners"], ["wallets"]],
  ["MERGE INTO wallets USING owners ON true WHEN MATCHED THEN DO NOTHING", ["owners"], ["wallets"]],
  ['TRUNCATE wallets, "Entries"', [], ["wallets", "Entries"]],
  ["COPY wallets TO STDOUT", ["wallets"], []],
  ["COPY wallets FROM STDIN", [], ["wallets"]],
  ["SELECT charge()", ["deposits"], ["wallets"]],
  ["DO $a$ BEGIN PERFORM 1 FROM deposits FOR UPDATE; DELETE FROM owners; END $a$", [], ["owners", "deposits", "wallets"]],
  ["", [], []],
])("finds the tables of %s", (sql, reads, writes) => {
  expect(tablesOf(sql, catalog)).toEqual({ reads, writes });
});

it.each([1_990, 100_000])("finds the tables of an expression with %i levels", (levels) => {
  expect(tablesOf(`UPDATE wallets SET n = ${"1+".repeat(levels)}(TABLE owners)`, catalog)).toEqual({
    reads: ["owners"],
    writes: ["wallets"],
  });
});

it("reads a statement of 64 MB that arrives in small chunks", () => {
  const request = query(`UPDATE wallets SET note = '${"it''s x ".repeat(8 << 20)}' FROM owners`);
  const conversation = opened();
  let piece: ClientPiece | undefined;
  for (let at = 0; at < request.length; at += 4_096) {
    conversation.fromClient(request.subarray(at, at + 4_096));
    piece = conversation.next();
  }
  expect(piece!.bytes.equals(request)).toBe(true);
  expect(piece!.statement!.shape).toBe("UPDATE wallets SET note = '' FROM owners");
  expect(conversation.fromServer(ready)[0]!.outcome).toMatchObject({ reads: ["owners"], writes: ["wallets"] });
});

it("finds one statement and one outcome wherever the bytes are split", () => {
  const request = Buffer.concat(execute("DELETE FROM wallets"));
  const response = Buffer.concat([message("1"), message("2"), message("C", "DELETE 2\0")]);
  for (let at = 1; at < request.length; at++) {
    const conversation = opened();
    const pieces = [request.subarray(0, at), request.subarray(at)].flatMap((part) => {
      conversation.fromClient(part);
      return conversation.next() ?? [];
    });
    expect(pieces.map(lettersOf).join("")).toBe("PBEH");
    expect(pieces.flatMap(({ statement }) => statement?.description.text ?? [])).toEqual(["DELETE FROM wallets"]);
    const cut = at % response.length;
    const responses = [response.subarray(0, cut), response.subarray(cut)].flatMap((part) => conversation.fromServer(part));
    expect(responses.flatMap(({ outcome }) => outcome ?? [])).toMatchObject([{ rowCount: 2, writes: ["wallets"] }]);
  }
});

it("sends a pipeline one statement at a time, and the rest at once after an error", () => {
  const conversation = opened();
  conversation.fromClient(Buffer.concat([...["a", "b", "c"].flatMap(execute), message("S"), query("SELECT 1")]));
  expect(lettersOf(conversation.next())).toBe("PBEH");
  expect(conversation.next()).toBeUndefined();
  expect(conversation.fromServer(message("E", "C42601\0Msyntax\0\0"))[0]!.outcome?.error).toBe("42601 syntax");
  const rest = conversation.next();
  expect([lettersOf(rest), rest!.statement]).toEqual(["PBEPBES", undefined]);
  expect(conversation.next()).toBeUndefined();
  conversation.fromServer(ready);
  expect(conversation.next()!.statement?.description.text).toBe("SELECT 1");
});
