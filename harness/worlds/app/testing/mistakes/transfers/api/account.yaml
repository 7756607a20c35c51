type: object
required: [id, balance]
properties: { id: { type: integer }, balance: { type: integer } }
