/** How connections to PostgreSQL are cut into statements, and which tables those touch. */

import { expect, it } from "vitest";
import { letterOf, message, query, split, startup } from "../../../app/databases/postgres/wire.ts";
import type { ClientPiece } from "../database.ts";
import { PostgresConversation } from "./conversation.ts";
import { tablesOf, withoutLiterals } from "./tables.ts";

const catalog = new Map([
  ["wallets", ""],
  ["Entries", ""],
  ["rich", "SELECT * FROM wallets"],
  ["pay", 'INSERT INTO "Entries" SELECT id FROM rich'],
  ["deposits", ""],
  ["on write deposits", "pay()"],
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
])("finds the tables of %s", (sql, reads, writes) => {
  expect(tablesOf(withoutLiterals(sql), catalog)).toEqual({ reads, writes });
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
    const answered = [response.subarray(0, cut), response.subarray(cut)].flatMap((part) => conversation.fromServer(part));
    expect(answered.flatMap(({ outcome }) => outcome ?? [])).toMatchObject([{ rowCount: 2, writes: ["wallets"] }]);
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
