openapi: 3.0.3
info: { title: Sign-up, version: 1.0.0 }
paths:
  /users:
    post:
      operationId: signUp
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [username]
              properties:
                username: { type: string, pattern: "^[a-z]{3,20}$", example: ann }
                bio: { type: string, maxLength: 200 }
      responses:
        "201": { description: Created, content: { application/json: { schema: { $ref: "#/components/schemas/User" } } } }
        "400": { description: Bad username }
        "409": { description: Taken }
    get:
      operationId: listUsers
      responses:
        "200":
          description: All users
          content: { application/json: { schema: { type: array, items: { $ref: "#/components/schemas/User" } } } }
  /users/{id}:
    get:
      operationId: getUser
      parameters: [{ name: id, in: path, required: true, schema: { type: integer } }]
      responses:
        "200": { description: The user, content: { application/json: { schema: { $ref: "#/components/schemas/User" } } } }
        "404": { description: No such user }
components:
  schemas:
    User:
      type: object
      required: [id, username]
      properties:
        id: { type: integer }
        username: { type: string }
        bio: { type: string }
        created_at: { type: string, format: date-time }
