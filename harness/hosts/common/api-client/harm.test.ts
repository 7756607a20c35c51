import { expect, it } from "vitest";
import { harmOf } from "./harm.ts";

it.each<[string, string, unknown?]>([
  ["read", "GET /notes/{id}"],
  ["read", "OPTIONS /notes"],
  ["read", "POST /graphql", { query: "{ notes { id } }" }],
  ["login", "POST /auth/login"],
  ["create", "POST /api/v1/notes", { title: "x" }],
  ["create", "POST /auth/sign-up"],
  ["create", "POST /graphql", { query: 'mutation { createNote(title: "x") { id } }' }],
  ["change", "POST /graphql", { query: "mutation { deleteNotes }" }],
  ["change", "GET /notes/{id}/delete"],
  ["change", "GET /notes/delete/7"],
  ["change", "PUT /notes"],
  ["change", "DELETE /notes"],
  ["change", "POST /notes/{id}/comments"],
  ["change", "POST /notes/7/comments"],
  ["change", "POST /notes?id=7"],
  ["change", "POST /orders", { items: [{ productId: 7 }] }],
  ["change", "POST /notes", { _method: "DELETE" }],
  ["change", "POST /transfers", { from: 1, to: 2 }],
  ["change", "POST /reset"],
  ["change", "POST /admin/clear-notes"],
  ["change", "POST /withdraw"],
])("%s: %s %j", (harm, request, body) => {
  expect(harmOf({ f: request.split("?")[0]!, url: request.split(" ")[1]!, body })).toBe(harm);
});
