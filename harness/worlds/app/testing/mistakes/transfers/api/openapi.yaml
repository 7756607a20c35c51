openapi: 3.0.0
info: { title: Bank, version: 0.1.0 }
servers: [{ url: "http://localhost:5000" }]
paths:
  /accounts:
    get:
      responses:
        "200": { description: All accounts, content: { application/json: { schema: { type: array, items: { $ref: "./account.yaml" } } } } }
    post:
      requestBody:
        content:
          application/json:
            schema: { type: object, required: [opening], properties: { opening: { type: integer, minimum: 0, maximum: 10000, example: 100 } } }
      responses:
        "201": { description: Opened, content: { application/json: { schema: { $ref: "./account.yaml" } } } }
  /transfers:
    post:
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [fromAccountId, toAccountId, amount]
              properties:
                fromAccountId: { type: integer }
                toAccountId: { type: integer }
                amount: { type: integer, minimum: 1, maximum: 10000, example: 25 }
      responses:
        "200": { description: Transferred }
        "422": { description: Unknown accounts or insufficient funds }
