const json = (properties: object) => ({
  content: { "application/json": { schema: { type: "object", required: Object.keys(properties), properties } } },
});
const parameters = [{ name: "id", in: "path", required: true, schema: { type: "string", format: "uuid" } }];
const wallet = {
  description: "A wallet",
  ...json({ id: { type: "string" }, owner: { type: "string" }, cents: { type: "integer" } }),
};
const missing = { description: "Not found" };

export const spec = {
  openapi: "3.1.0",
  info: { title: "Wallets", version: "1" },
  paths: {
    "/wallets": { post: { requestBody: json({ owner: { type: "string", minLength: 1 } }), responses: { 201: wallet } } },
    "/wallets/{id}": { get: { parameters, responses: { 200: wallet, 404: missing } } },
    "/wallets/{id}/deposits": {
      post: {
        parameters,
        requestBody: json({ cents: { type: "integer", minimum: 1, maximum: 100000 } }),
        responses: { 204: { description: "Deposited" }, 404: missing },
      },
    },
  },
};
