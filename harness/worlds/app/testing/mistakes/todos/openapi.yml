openapi: 3.0.3
info: { title: Todos, version: "1" }
paths:
  /todos:
    get: { responses: { "200": { description: All todos } } }
    post:
      requestBody:
        content: { application/json: { schema: { type: object, required: [title], properties: { title: { type: string, example: Buy milk } } } } }
      responses: { "201": { description: Created } }
  /todos/{id}:
    patch:
      parameters: [{ name: id, in: path, required: true, schema: { type: string } }]
      requestBody:
        content: { application/json: { schema: { type: object, required: [done], properties: { done: { type: boolean } } } } }
      responses: { "200": { description: Changed }, "404": { description: Not found } }
