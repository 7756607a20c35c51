/** Each adapter of `init` against its real package from npm: routers, validators and GraphQL. `npm run test:apps`. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { writeFiles } from "../../hosts/nodejs/testing/project.ts";
import { type Lesson, learn } from "../../web/learner/testing/learning.ts";
import { installSet, packageSets } from "./packages.ts";

const project = mkdtempSync(join(tmpdir(), "seedquake-learn-"));
afterAll(() => rmSync(project, { recursive: true, force: true }));

beforeAll(() => installSet(packageSets.learning, project));

let servers = 0;
/** Also checks that whatever learning reports as working works in a run. */
async function learnFrom(text: string, document?: string): Promise<Lesson> {
  const entry = `server-${++servers}.js`;
  rmSync(join(project, "scenarios"), { recursive: true, force: true });
  writeFiles(project, { [entry]: text });
  const lesson = await learn(project, { entry, ...(document && { document }) });
  expect(await lesson.lost()).toEqual([]);
  return lesson;
}

describe("routers", () => {
  const store = `const lamps = [];
    const add = (body) => { if (typeof body.lamp.label !== "string") throw new Error("no"); return lamps[lamps.push({ id: lamps.length + 71 }) - 1]; };
    const drop = (id) => lamps.splice(lamps.indexOf(lamps.find((one) => one.id === Number(id)) ?? null.missing), 1)[0];`;
  const express = (name: string): string => `import express from "${name}";
    const router = express.Router().get("/", (_, res) => res.json(lamps)).post("/", (req, res) => res.json(add(req.body)));
    router.route("/:id").delete((req, res) => res.json(drop(req.params.id)));
    express().get("/unserved", () => {});
    express().use(express.json()).use("/shop", express().use("/lamps", router)).use("/v2/lights", router).listen(3000);`;

  it.each([
    ["Express 5", express("express")],
    ["Express 4", express("express4")],
    [
      "Koa",
      `import Koa from "koa"; import Router from "@koa/router"; import parser from "koa-bodyparser"; import mount from "koa-mount";
      const inner = new Router().get("/", (c) => { c.body = lamps; }).post("/", (c) => { c.body = add(c.request.body); });
      inner.delete("/:id", (c) => { c.body = drop(c.params.id); });
      new Koa().use(parser()).use(mount("/shop", new Router().use("/lamps", inner.routes()).use("/v2/lamps", inner.routes()).routes())).listen(3000);`,
    ],
    [
      "Fastify",
      `import Fastify from "fastify";
      const plugin = async (app) => {
        app.get("/lamps", async () => lamps).post("/lamps", async (req) => add(req.body)).delete("/lamps/:id", async (req) => drop(req.params.id));
      };
      await Fastify().register(plugin, { prefix: "/shop" }).register(plugin, { prefix: "/v2" }).listen({ port: 3000, host: "0.0.0.0" });`,
    ],
    [
      "Hono",
      `import { Hono } from "hono"; import { serve } from "@hono/node-server";
      const inner = new Hono().get("/", (c) => c.json(lamps)).post("/", async (c) => c.json(add(await c.req.json())));
      inner.delete("/:id{[0-9]+}", (c) => c.json(drop(c.req.param("id"))));
      serve({ fetch: new Hono().basePath("/shop").use((_, next) => next()).route("/lamps", inner).route("/v2/lamps", inner).fetch, port: 3000 });`,
    ],
    [
      "Feathers",
      `import { feathers } from "@feathersjs/feathers"; import { koa, rest, bodyParser, errorHandler } from "@feathersjs/koa";
      const app = koa(feathers()).use(errorHandler()).use(bodyParser()).configure(rest());
      const service = { find: async () => lamps, create: async (body) => add(body), remove: async (id) => drop(id), patch: async () => ({}) };
      await app.use("shop/lamps", service, { methods: ["find", "create", "remove"] }).listen(3000);`,
    ],
    [
      "hapi",
      `import Hapi from "@hapi/hapi";
      const server = Hapi.server({ port: 3000, host: "0.0.0.0" });
      server.route([
        { method: "GET", path: "/shop/lamps", handler: () => lamps },
        { method: "POST", path: "/shop/lamps", handler: ({ payload }) => add(payload) },
        { method: "DELETE", path: "/shop/lamps/{id}", handler: ({ params }) => drop(params.id) },
      ]);
      await server.start();`,
    ],
  ])("%s", async (_, text) => {
    const lesson = await learnFrom(`${store}\n${text}`);
    expect(lesson.operations).toEqual(["DELETE /shop/lamps/{id}", "GET /shop/lamps", "POST /shop/lamps"]);
    expect(lesson.needed).toEqual([]);
    expect(lesson.bodyOf("POST /shop/lamps")).toMatchObject({ properties: { lamp: { required: ["label"] } } });
  });

  it("drops what only the document has, and keeps the documented path of a route that is mounted twice", async () => {
    const post = { post: { responses: {} } };
    const paths = { "/v1/lamps": post, "/removed": post, "/middleware": post };
    writeFiles(project, { "stale.json": JSON.stringify({ openapi: "3.1.0", paths }) });
    const lesson = await learnFrom(
      `import express from "express";
      const handler = () => (_, res) => res.status(201).json({});
      const router = express.Router().post("/lamps", handler());
      express().use(router).use("/v1", router).post("/v2/lamps", handler()).use("/middleware", handler()).listen(3000);`,
      "../stale.json",
    );
    expect([lesson.operations, lesson.needed]).toEqual([["POST /middleware", "POST /v1/lamps", "POST /v2/lamps"], []]);
    expect(lesson.found).toContain("in the document, but not served by the app: POST /removed");
  });

  it("sends JSON to a write that is documented as a multipart form", async () => {
    const post = { requestBody: { content: { "multipart/form-data": { schema: { type: "object" } } } }, responses: {} };
    writeFiles(project, { "upload.json": JSON.stringify({ openapi: "3.1.0", paths: { "/lamps": { post } } }) });
    const lesson = await learnFrom(
      `import express from "express";
      express().use(express.json()).post("/lamps", ({ body }, res) => res.status(body.label ? 201 : 400).json({})).listen(3000);`,
      "../upload.json",
    );
    expect([lesson.working, lesson.bodyOf("POST /lamps")]).toMatchObject([["POST /lamps"], { required: ["label"] }]);
  });

  it("names a read that it leaves out", async () => {
    const { droppedReads } = await learnFrom(`import express from "express";
      express().post("/lamps", (_, res) => res.status(201).json({})).get("/desks", (_, res) => res.sendStatus(410)).listen(3000);`);
    expect(droppedReads).toMatch(/^GET \/desks: never succeeded.*\nsent GET \/desks\ngot 410/);
  });

  it("keeps two resources that one generic handler serves", async () => {
    const lesson = await learnFrom(`import express from "express";
      const bulk = (req, res) => res.status(201).json({ of: req.path });
      express().post("/lamps/bulk", bulk).post("/desks/bulk", bulk).post("/api/desks/bulk", bulk).listen(3000);`);
    expect(lesson.operations).toEqual(["POST /desks/bulk", "POST /lamps/bulk"]);
  });

  it("learns forms and the query in Express, and leaves out a field that makes no difference", async () => {
    const lesson = await learnFrom(`import express from "express";
      const handler = ({ body: { label, colour }, query }, res) => res.status(label && query.shelf ? 201 : 400).json({});
      express().use(express.urlencoded()).post("/lamps", handler).listen(3000);`);
    expect(lesson.text).toMatch(/in: query\s+name: shelf[\s\S]*x-www-form-urlencoded/);
    expect(lesson.bodyOf("POST /lamps")).toEqual({
      type: "object",
      required: ["label"],
      properties: { label: expect.anything() },
    });
  });
});

describe("validators", () => {
  const zod = (name: string): string => `import { z } from "${name}";
    const schema = z.object({ kind: z.enum(["desk", "wall"]), watts: z.number().int().min(40), maker: z.object({ contact: z.string().email() }), createdAt: z.string().optional() });
    const check = (body) => z.object({ body: schema }).safeParse({ body }).success;`;
  const expected = {
    required: ["kind", "watts", "maker"],
    properties: {
      kind: { enum: ["desk", "wall"] },
      watts: { type: "integer", minimum: 40 },
      maker: { properties: { contact: { format: "email" } } },
    },
  };

  // The server gives no reason for a refusal, so only the schema can show these values.
  it.each([
    ["zod 4", zod("zod")],
    ["zod 3", zod("zod/v3")],
    [
      "joi",
      `import Joi from "joi";
      const schema = Joi.object({ kind: Joi.valid("desk", "wall").required(), watts: Joi.number().integer().min(40).required(),
        maker: Joi.object({ contact: Joi.string().email().required() }).required(), createdAt: Joi.string() });
      const check = (body) => schema.validate({ ...body }).error === undefined;`,
    ],
    [
      "yup",
      `import * as yup from "yup";
      const schema = yup.object({ kind: yup.string().oneOf(["desk", "wall"]).required(), watts: yup.number().integer().min(40).required(),
        maker: yup.object({ contact: yup.string().email().required() }).required(), createdAt: yup.string() });
      const check = (body) => schema.isValid(body);`,
    ],
    [
      "valibot",
      `import * as v from "valibot";
      const schema = v.object({ kind: v.picklist(["desk", "wall"]), watts: v.pipe(v.number(), v.integer(), v.minValue(40)),
        maker: v.object({ contact: v.pipe(v.string(), v.email()) }), createdAt: v.optional(v.string()) });
      const check = (body) => schema["~standard"].validate(body).issues === undefined;`,
    ],
    [
      "class-validator",
      `import "reflect-metadata"; import * as v from "class-validator"; import { plainToInstance, Type } from "class-transformer";
      class Maker {} class Lamp {}
      const rules = (target, name, ...all) => all.forEach((rule) => rule(target.prototype, name));
      rules(Maker, "contact", v.IsEmail());
      rules(Lamp, "kind", v.IsIn(["desk", "wall"]));
      rules(Lamp, "watts", v.IsInt(), v.Min(40));
      rules(Lamp, "maker", v.IsDefined(), v.ValidateNested(), Type(() => Maker));
      rules(Lamp, "createdAt", v.IsOptional(), v.IsString());
      const check = async (body) => (await v.validate(plainToInstance(Lamp, body))).length === 0;`,
    ],
  ])("%s", async (_, text) => {
    const lesson = await learnFrom(`import express from "express"; ${text}
      express().use(express.json()).post("/lamps", async (req, res) => res.status((await check(req.body)) ? 201 : 400).json({})).listen(3000);`);
    expect(lesson.needed).toEqual([]);
    expect(lesson.bodyOf("POST /lamps")).toMatchObject(expected);
  });

  it("ajv, with a shared schema of Fastify", async () => {
    const lesson = await learnFrom(`import Fastify from "fastify";
      const app = Fastify().setErrorHandler((_, __, reply) => reply.code(400).send({}));
      app.addSchema({ $id: "maker", type: "object", required: ["contact"], properties: { contact: { type: "string", format: "email" } } });
      const properties = { kind: { enum: ["desk", "wall"] }, watts: { type: "integer", minimum: 40 }, maker: { $ref: "maker#" } };
      app.post("/lamps", { schema: { body: { type: "object", required: Object.keys(properties), properties } } }, async () => ({}));
      await app.listen({ port: 3000, host: "0.0.0.0" });`);
    expect(lesson.bodyOf("POST /lamps")).toMatchObject(expected);
  });

  it("a Standard Schema without an adapter, by its reads and its issues", async () => {
    const lesson = await learnFrom(`import express from "express"; import { type } from "arktype";
      const schema = type({ kind: "'desk' | 'wall'", watts: "number >= 40", maker: { contact: "string.email" } });
      express().use(express.json()).post("/lamps", (req, res) => {
        const { issues } = schema["~standard"].validate(req.body);
        res.status(issues ? 400 : 201).json({ issues: issues && [...issues].map(({ path, message }) => ({ path: [...path], message })) });
      }).listen(3000);`);
    expect(lesson.needed).toEqual([]);
    expect(lesson.bodyOf("POST /lamps")).toMatchObject({ properties: { kind: { example: "desk" }, watts: { minimum: 40 } } });
  });
});

it("GraphQL: lists the fields although introspection is turned off, signs in, and takes `errors` for a refusal", async () => {
  const lesson =
    await learnFrom(`import { createServer } from "node:http"; import { createSchema, createYoga } from "graphql-yoga";
    import { GraphQLError, NoSchemaIntrospectionCustomRule } from "graphql";
    const typeDefs = \`type Lamp { id: ID!, watts: Int!, broken: String } enum Kind { DESK } input LampInput { kind: Kind!, watts: Int! }
      type Query { lamps: [Lamp!]! } type Session { token: String! }
      type Mutation { join(email: String!, password: String!): Session!, createLamp(input: LampInput!): Lamp!, dim(id: ID!): Lamp!, never: Int }\`;
    const [lamps, tokens] = [[], new Set()];
    const fail = (message) => { throw new GraphQLError(message); };
    const guarded = (resolve) => (_, args, { request }) => tokens.has(request.headers.get("authorization")) ? resolve(args) : fail("Not authenticated");
    const resolvers = {
      Lamp: { broken: () => fail("out of order") },
      Query: { lamps: guarded(() => lamps) },
      Mutation: {
        join: () => { const token = crypto.randomUUID(); tokens.add("Bearer " + token); return { token }; },
        createLamp: guarded(({ input }) => lamps[lamps.push({ id: "L" + lamps.length, ...input }) - 1]),
        dim: guarded(({ id }) => lamps.find((one) => one.id === id) ?? fail("no such thing")),
        never: () => fail("no"),
      },
    };
    const plugins = [{ onValidate: ({ addValidationRule }) => addValidationRule(NoSchemaIntrospectionCustomRule) }];
    createServer(createYoga({ schema: createSchema({ typeDefs, resolvers }), plugins, logging: false })).listen(3000);`);
  const fields = ["mutation.createLamp", "mutation.dim", "mutation.join", "mutation.never", "query.lamps"];
  expect(lesson.operations).toEqual(fields.map((field) => `POST /graphql#${field}`));
  expect(lesson.needed).toEqual([expect.stringMatching(/^POST \/graphql#mutation\.never\n/)]);
  expect(lesson.bodyOf("POST /graphql#mutation.dim")).toMatchObject({
    properties: { query: { const: "mutation($id: ID!) { dim(id: $id) { id watts } }" }, variables: { required: ["id"] } },
  });
  expect(lesson.fields).toContain(".data.join.token");
});
