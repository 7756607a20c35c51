openapi: 3.1.0
info: { title: Invoices, version: "1" }
paths:
  /customers:
    get: { responses: { "200": { description: All customers } } }
    post:
      requestBody:
        content: { application/json: { schema: { type: object, required: [name], properties: { name: { type: string } } } } }
      responses:
        "201":
          description: Created
          content: { application/json: { schema: { type: object, properties: { id: { type: integer }, owes: { type: integer } } } } }
  /invoices:
    get: { responses: { "200": { description: All invoices } } }
    post:
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [customerId, total]
              properties: { customerId: { type: integer }, total: { type: integer, exclusiveMinimum: 0, maximum: 1000000 } }
      responses: { "201": { description: Billed }, "404": { description: No such customer } }
