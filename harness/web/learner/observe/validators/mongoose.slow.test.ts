/** The adapter against the real package, whose models work without a database. */

import { mkdtempSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { installSet, packageSets } from "../../../../dev/testing/packages.ts";
import type { Reporter } from "../adapter.ts";
import { Tracker } from "../tracking.ts";
import { mongoose as adapters } from "./mongoose.ts";

it("describes the fields of a body that reach a model", () => {
  const folder = mkdtempSync(join(tmpdir(), "mongoose-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  installSet(packageSets.liveDrivers, folder);
  const require = createRequire(join(folder, "server.js"));
  const mongoose = require("mongoose");
  let tracker: Tracker | undefined;
  const reporter: Pick<Reporter, "stores"> = { stores: (values, describe) => tracker?.stores(values, describe) };
  for (const [path, module] of Object.entries(require.cache))
    for (const adapter of adapters) if (adapter.file.test(path)) adapter.attach(module!, reporter as Reporter);
  const fields = {
    title: { type: String, required: true, minlength: [6, "too short"] },
    state: { type: String, enum: ["open", "paid"], required: true, default: "open" },
    address: { city: { type: String, required: true } },
    lines: [{ count: { type: Number, min: 2 } }],
    tags: [String],
  };
  const Order = mongoose.model("Order", new mongoose.Schema(fields, { timestamps: true, autoCreate: false, autoIndex: false }));
  const schemaAfter = (handler: (body: { readonly title: string }) => unknown) => {
    tracker = new Tracker(() => undefined);
    handler(tracker.track({ title: "a" }, ["body"]) as { readonly title: string });
    return tracker.observation.schemas[0]?.schema;
  };

  const title = { type: "string", minLength: 6 };
  const properties = {
    title,
    state: { enum: ["open", "paid"] },
    address: { type: "object", properties: { city: { type: "string" } }, required: ["city"] },
    lines: { type: "array", items: { type: "object", properties: { count: { type: "number", minimum: 2 } }, required: [] } },
    tags: { type: "array", items: { type: "string" } },
  };
  expect(schemaAfter((body) => new Order(body))).toEqual({ type: "object", properties, required: ["title", "address"] });
  expect(schemaAfter((body) => new Order({ title: body.title, state: "paid" }))?.properties).toEqual({ title });
  expect(schemaAfter((body) => Order.updateOne({}, { $set: body }))).toEqual({ type: "object", properties, required: [] });
});
