openapi: 3.0.1
info: { title: Payments, version: "2" }
paths:
  /health:
    get: { responses: { "200": { description: Alive } } }
  /payments:
    get: { responses: { "200": { description: All payments } } }
    post:
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [payer, cents]
              properties: { payer: { type: string, format: email }, cents: { type: integer, format: int32, minimum: 50 } }
            example: { payer: ann@example.com, cents: 1999 }
      responses: { "201": { description: Recorded } }
