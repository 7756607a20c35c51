/** Generates a shop on Express, Sequelize and PostgreSQL, with 60 write operations of which three have a race. */

/** Each resource has POST, PATCH, DELETE and two GETs, and may belong to a parent. */
const parents: Readonly<Record<string, string | null>> = {
  brand: null,
  supplier: null,
  warehouse: null,
  customer: null,
  campaign: null,
  carrier: null,
  page: null,
  product: "brand",
  variant: "product",
  review: "product",
  bin: "warehouse",
  contract: "supplier",
  wallet: "customer",
  order: "customer",
  coupon: "campaign",
  slot: "carrier",
  shipment: "order",
};

/** Handlers of `POST /<resource>s/{id}/<action>`. The first three are the races. */
const actions: Readonly<Record<string, string>> = {
  "wallet deposit": "const row = await find(); return row.update({ quantity: row.quantity + 5 });",
  "coupon redeem": `const row = await find(); if (row.status !== "open") fail(409); return row.update({ status: "used" });`,
  "slot book": `const where = { slotId: (await find()).id }; if (await Booking.count({ where })) fail(409); return Booking.create(where);`,
  "variant reserve": "return locked((row) => ({ quantity: row.quantity > 0 ? row.quantity - 1 : fail(409) }));",
  "order pay": `return locked((row) => ({ status: row.status === "open" ? "paid" : fail(409) }));`,
  "order cancel": `return locked((row) => ({ status: row.status === "open" ? "cancelled" : fail(409) }));`,
  "bin restock": "return locked((row) => ({ quantity: row.quantity + 10 }));",
};

export const races = [/\/deposit/, /\/redeem/, /\/book/];

const pathOf = (action: string, id: string): string => `/${action.replace(" ", `s/${id}/`)}`;

const server = `import { randomUUID } from "node:crypto";
import express from "express";
import pg from "pg";
import { DataTypes, Sequelize } from "sequelize";

const db = new Sequelize(process.env.DATABASE_URL, { dialectModule: pg, logging: false });
const { TEXT, INTEGER } = DataTypes;
const User = db.define("user", { email: TEXT, password: TEXT });
const Session = db.define("session", { token: TEXT, userId: INTEGER });
const Booking = db.define("booking", { slotId: INTEGER });
const app = express().use(express.json());
const fail = (status) => { throw Object.assign(new Error("refused"), { status }); };
const route = (method, path, handler) => app[method](path, async (req, res) => res.json(await handler(req)));

route("post", "/auth/register", async ({ body }) => ({ id: (await User.create(body)).id }));
route("post", "/auth/login", async ({ body: { email, password } }) => {
  const user = (await User.findOne({ where: { email, password } })) ?? fail(401);
  return { token: (await Session.create({ token: randomUUID(), userId: user.id })).token };
});
app.use(async (req, res, next) => {
  if (!(await Session.findOne({ where: { token: req.get("authorization")?.slice(7) ?? "" } }))) fail(401);
  next();
});

function rowOf(name, { params }) {
  const find = async (options) => (await db.models[name].findByPk(Number(params.id) || 0, options)) ?? fail(404);
  const locked = (change) => db.transaction(async (transaction) => {
    const row = await find({ transaction, lock: true });
    return row.update(change(row), { transaction });
  });
  return { find, locked };
}

for (const [name, parent] of Object.entries(${JSON.stringify(parents)})) {
  const Model = db.define(name, { name: TEXT, quantity: INTEGER, status: TEXT, ...(parent && { [parent + "Id"]: INTEGER }) });
  const [all, one] = ["/" + name + "s", "/" + name + "s/:id"];
  route("get", all, () => Model.findAll({ order: ["id"] }));
  route("get", one, (req) => rowOf(name, req).find());
  route("post", all, async ({ body }) => {
    if (await Model.count({ where: { name: body.name } })) fail(409);
    if (parent) await rowOf(parent, { params: { id: body[parent + "Id"] } }).find();
    return Model.create({ ...body, status: "open" });
  });
  route("patch", one, (req) => rowOf(name, req).locked(() => ({ name: req.body.name })));
  route("delete", one, async ({ params }) => ((await Model.destroy({ where: { id: Number(params.id) || 0 } })) ? {} : fail(404)));
}
${Object.entries(actions)
  .map(
    ([action, handler]) => `route("post", "${pathOf(action, ":id")}", async (req) => {
  const { find, locked } = rowOf("${action.split(" ")[0]}", req);
  ${handler}
});`,
  )
  .join("\n")}
app.use((error, req, res, next) => {
  const ofConstraint = { 23505: 409, 23503: req.method === "DELETE" ? 409 : 404 }[error.parent?.code];
  res.status(error.status ?? ofConstraint ?? 500).json({ error: "refused" });
});
app.listen(3000);
`;

function schema(): string {
  const table = (name: string, columns: string): string =>
    `CREATE TABLE ${name}s (id serial PRIMARY KEY, ${columns}, "createdAt" timestamptz, "updatedAt" timestamptz);`;
  const reference = (name: string): string => `"${name}Id" int NOT NULL REFERENCES ${name}s`;
  return [
    table("user", "email text UNIQUE, password text"),
    table("session", `token text UNIQUE, ${reference("user")}`),
    ...Object.entries(parents).map(([name, parent]) =>
      table(name, `name text UNIQUE, quantity int, status text${parent === null ? "" : `, ${reference(parent)}`}`),
    ),
    table("booking", reference("slot")),
  ].join("\n");
}

function openApi(): object {
  const [text, integer] = [{ type: "string" }, { type: "integer", minimum: 1 }];
  const takes = (properties: object): object => ({
    requestBody: {
      content: { "application/json": { schema: { type: "object", required: Object.keys(properties), properties } } },
    },
  });
  const credentials = { post: takes({ email: { ...text, format: "email" }, password: text }) };
  const paths: Record<string, object> = { "/auth/register": credentials, "/auth/login": credentials };
  for (const [name, parent] of Object.entries(parents)) {
    paths[`/${name}s`] = {
      get: {},
      post: takes({ name: text, quantity: integer, ...(parent !== null && { [`${parent}Id`]: integer }) }),
    };
    paths[`/${name}s/{id}`] = { get: {}, patch: takes({ name: text }), delete: {} };
  }
  for (const action of Object.keys(actions)) paths[pathOf(action, "{id}")] = { post: {} };
  const components = { securitySchemes: { token: { type: "http", scheme: "bearer" } } };
  return { openapi: "3.0.3", paths, components, security: [{ token: [] }] };
}

export const files: Readonly<Record<string, string>> = {
  "package.json": JSON.stringify({
    type: "module",
    private: true,
    dependencies: { express: "5.3.0", pg: "8.23.1", sequelize: "6.37.8" },
  }),
  "server.js": server,
  "schema.sql": schema(),
  "openapi.json": JSON.stringify(openApi()),
  "shop.app.js": `import { defineApp, postgres } from "seedquake/app";
export default defineApp({
  roles: { api: { entry: "./server.js", env: { DATABASE_URL: "postgres://shop@db/shop" } }, db: postgres({ sql: ["./schema.sql"] }) },
});
`,
  "shop.yaml": "app: ./shop.app.js\nworkload: { api: { openapi: ./openapi.json } }\ncheck: [as-if-serial]\n",
};
