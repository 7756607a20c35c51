swagger: "2.0"
info: { title: Carts, version: "1" }
parameters:
  cartId: { name: cartId, in: path, required: true, type: string }
paths:
  /carts:
    post:
      responses: { 201: { description: A new cart, schema: { type: object, properties: { id: { type: string } } } } }
  /carts/{cartId}:
    get:
      parameters: [{ $ref: "#/parameters/cartId" }]
      responses: { 200: { description: The cart }, 404: { description: No such cart } }
  /carts/{cartId}/items:
    post:
      parameters:
        - $ref: "#/parameters/cartId"
        - name: item
          in: body
          schema:
            type: object
            required: [sku, quantity]
            properties: { sku: { type: string, enum: [tea, mug, spoon] }, quantity: { type: integer, minimum: 1, maximum: 9 } }
      responses: { 204: { description: Added }, 404: { description: No such cart } }
