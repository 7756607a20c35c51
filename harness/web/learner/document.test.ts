/** Updating the OpenAPI file of an earlier `init`. */

import { expect, it } from "vitest";
import { LearnedDocument } from "./document.ts";

it("removes an operation and the links to it, but not one that the user has edited", () => {
  const first = new LearnedDocument("shop");
  for (const f of ["POST /carts", "POST /payments", "POST /gifts"])
    first.set(f, { summary: f, responses: { 201: { description: "" } } });
  const definition = { requestBody: { basket: "$response.body#/id" } };
  expect(first.setLink({ producer: "POST /carts", consumer: "POST /payments", status: "201", name: "pay", definition })).toBe(
    true,
  );

  const second = new LearnedDocument("shop", String(first).replace("summary: POST /gifts", "summary: ours"));
  second.remove("POST /payments");
  second.remove("POST /gifts");
  expect(String(second)).not.toContain("payments");
  expect(String(second)).toContain("summary: ours");
  expect(second.isEdited("POST /carts")).toBe(false);
});
