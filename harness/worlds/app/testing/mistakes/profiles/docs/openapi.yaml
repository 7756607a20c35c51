openapi: 3.1.0
info: { title: Profiles, version: "1" }
paths:
  /profiles:
    post:
      requestBody: &name
        content: { application/json: { schema: { type: object, required: [name], properties: { name: { type: string, minLength: 1 } } } } }
      responses:
        "201": &profile
          description: A profile
          content: { application/json: { schema: { type: object, properties: { id: { type: integer }, name: { type: string } } } } }
  /profiles/{id}:
    parameters: [{ name: id, in: path, required: true, schema: { type: integer } }]
    get: { responses: { "200": *profile, "404": { description: No such profile } } }
    put: { requestBody: *name, responses: { "200": *profile, "404": { description: No such profile } } }
