openapi: 3.0.3
info: { title: Top-ups, version: "1" }
paths:
  /phones/{number}:
    parameters: [{ $ref: "#/components/parameters/number" }]
    get: { responses: { "200": { $ref: "#/components/responses/Credit" } } }
  /phones/{number}/top-ups:
    parameters: [{ $ref: "#/components/parameters/number" }]
    post:
      parameters: [{ name: Idempotency-Key, in: header, required: true, schema: { type: string, format: uuid } }]
      requestBody:
        content: { application/json: { schema: { type: object, required: [amount], properties: { amount: { type: integer, enum: [5, 10, 20] } } } } }
      responses: { "200": { $ref: "#/components/responses/Credit" }, "400": { description: No key } }
components:
  parameters:
    number: { name: number, in: path, required: true, schema: { type: string, pattern: "^07[0-9]{9}$" } }
  responses:
    Credit:
      description: The phone's credit
      content: { application/json: { schema: { type: object, required: [credit], properties: { credit: { type: integer } } } } }
