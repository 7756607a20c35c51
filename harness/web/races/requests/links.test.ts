/** The links of an OpenAPI document, and the requests that exploring sends because of them. */

import { expect, it } from "vitest";
import { type ApiResponse, type Call, filledIn } from "../call.ts";
import type { SequenceBuilder } from "./builder.ts";
import { explore } from "./explore.ts";
import { readOpenApi } from "./openapi.ts";
import { knowledgeOf } from "./producers.ts";
import { type Trial, Trials } from "./trials.ts";

const bodyWith = (name: string): object => ({
  content: { "application/json": { schema: { type: "object", required: [name], properties: { [name]: { type: "string" } } } } },
});

/** The consumers come first, so they must wait for the producer. */
const documentWith = (link: object, status = "201"): object => ({
  openapi: "3.0.3",
  servers: [{ url: "/v1" }],
  paths: {
    "/payments": { post: { operationId: "pay", parameters: [{ in: "query", name: "of" }], requestBody: bodyWith("basket") } },
    "/holds/{thing}": { post: { operationId: "hold", parameters: [{ in: "header", name: "X-Seen" }] } },
    "/carts": {
      post: { requestBody: bodyWith("label"), responses: { [status]: { links: { next: { $ref: "#/components/links/Next" } } } } },
    },
  },
  components: { links: { Next: link } },
});

const cart: ApiResponse = { status: 201, body: { cart: { "a/b": "c7", basket: "b7" } }, headers: { etag: "v1" } };

/** Explores an app in which `accepts` decides about all requests but those for carts. Returns the requests that succeeded. */
function explored(document: object, accepts: (call: Call) => boolean = () => true): Call[] {
  const { endpoints } = readOpenApi(document);
  const sent: Call[] = [];
  class Stub extends Trials {
    override *send(builder: SequenceBuilder): Generator<never, Trial> {
      const added = builder.all.at(-1)!;
      const call = filledIn(added.call, () => cart);
      const succeeded = call !== undefined && (call.f === "POST /v1/carts" || accepts(call));
      if (succeeded) sent.push(call);
      const response = added.call.f === "POST /v1/carts" ? cart : { status: succeeded ? 200 : 404 };
      return { added, builder, response, succeeded, execution: { activities: new Map() } as never };
    }
  }
  expect(explore(new Stub({ cost: 0 } as never), endpoints, knowledgeOf(endpoints), [], false).next().done).toBe(true);
  return sent;
}

it.each([
  [{ operationId: "pay", requestBody: { basket: "$response.body#/cart/a~1b" } }, { body: { basket: "c7" } }],
  [{ operationId: "pay", requestBody: "$response.body#/cart" }, { body: { basket: "b7" } }],
  [{ operationId: "pay", requestBody: { basket: "$request.body#/label", extra: [5] } }, { body: { basket: "eve", extra: [5] } }],
  [{ operationRef: "#/paths/~1payments/post", parameters: { of: "$response.header.ETag" } }, { url: "/v1/payments?of=v1" }],
  [
    {
      operationRef: "#/paths/~1holds~1%7Bthing%7D/post",
      parameters: { "path.thing": "cart {$response.body#/cart/basket}", "x-seen": "$statusCode" },
    },
    { url: "/v1/holds/cart%20b7", headers: { "x-seen": "201" } },
  ],
])("follows the link %j", (link, request) => {
  expect(readOpenApi(documentWith(link)).notes).toEqual([]);
  expect(explored(documentWith(link))).toContainEqual(expect.objectContaining(request));
});

it("guesses where a link's value is missing or refused", () => {
  const link = (pointer: string): object =>
    documentWith({ operationId: "pay", requestBody: { basket: `$response.body#${pointer}` } });
  const guessed = expect.objectContaining({ body: { basket: "dan" } });
  expect(explored(link("/cart/a~1b"))).not.toContainEqual(guessed);
  expect(explored(link("/absent"))).toContainEqual(guessed);
  expect(explored(link("/cart/a~1b"), ({ body }) => Object(body).basket !== "c7")).toContainEqual(guessed);
});

it.each([
  [{}, "201", "found neither"],
  [{ operationId: "refund" }, "201", 'the operationId "refund", found 0'],
  [{ operationRef: "other.yaml#/paths/~1payments/post" }, "201", "expected an operation of this document"],
  [{ operationId: "pay", parameters: { basket: 1 } }, "201", 'parameter of POST /v1/payments, found "basket"'],
  [{ operationId: "pay", parameters: { of: "$response.body.id" } }, "201", "expected an expression such as"],
  [{ operationId: "pay", parameters: { of: "$response.header.Date" } }, "201", "the header Date is not recorded"],
  [{ operationId: "pay", parameters: { of: "{$method}{$method}" } }, "201", "at most one expression"],
  [{ operationId: "pay" }, "404", "on a successful response"],
])("ignores the link %j on %s with a note", (link, status, problem) => {
  const { links, notes } = readOpenApi(documentWith(link, status));
  expect([links, notes]).toEqual([[], [expect.stringContaining(problem)]]);
  expect(notes[0]).toMatch(/^the link "next" of POST \/v1\/carts is ignored: /);
});
