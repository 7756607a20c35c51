openapi: 3.0.3
info: { title: Shop, version: "1" }
paths:
  /items:
    post:
      requestBody:
        required: true
        content:
          application/json:
            schema: { type: object, required: [stock], properties: { stock: { type: integer, minimum: 1, maximum: 1 } } }
      responses: { "201": { description: Created } }
  /items/{id}:
    get:
      parameters: [{ name: id, in: path, required: true, schema: { type: integer } }]
      responses: { "200": { description: The item } }
  /items/{id}/sales:
    post:
      parameters: [{ name: id, in: path, required: true, schema: { type: integer } }]
      responses: { "201": { description: Sold }, "409": { description: Sold out } }
