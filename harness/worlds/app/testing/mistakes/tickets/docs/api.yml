openapi: 3.1.0
info: { title: Tickets, version: "1" }
servers: [{ url: "https://tickets.example.com/v1" }]
paths:
  /events:
    post:
      requestBody:
        content:
          application/json:
            schema:
              type: object
              required: [title, seats]
              properties:
                title: { type: string, minLength: 1, examples: [Hamlet] }
                seats: { type: integer, minimum: 1, maximum: 500 }
      responses:
        201: { $ref: "#/components/responses/Event" }
  /events/{eventId}:
    parameters: [{ $ref: "#/components/parameters/eventId" }]
    get:
      responses:
        200: { $ref: "#/components/responses/Event" }
        404: { description: No such event }
  /events/{eventId}/orders:
    parameters: [{ $ref: "#/components/parameters/eventId" }]
    post:
      requestBody:
        content:
          application/json:
            schema: { type: object, required: [seats], properties: { seats: { type: integer, minimum: 1, maximum: 6 } } }
      responses:
        201: { description: The order }
        404: { description: No such event }
        409: { description: Sold out }
    get:
      responses:
        200: { description: The event's orders }
components:
  parameters:
    eventId: { name: eventId, in: path, required: true, schema: { type: integer } }
  responses:
    Event:
      description: An event
      content:
        application/json:
          schema: { type: object, properties: { id: { type: string }, title: { type: string }, seats_left: { type: integer } } }
