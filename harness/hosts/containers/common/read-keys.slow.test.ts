/** Each key that the schema of a compose file or a manifest reads changes what is simulated, a note, or whether the file is accepted. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { z } from "zod";
import type { ListedImage } from "../../images/archive.ts";
import { project } from "../../images/compose/model.ts";
import { ImageError } from "../../images/error.ts";
import { FileTree } from "../../images/file-tree.ts";
import { coreOf } from "../../images/unread-keys.ts";
import { Composition } from "../compose/composition.ts";
import { withEngineFiles } from "../compose/engine.ts";
import { notesOf, wantedImagesOf } from "../compose/prepare.ts";
import { restartPolicyOf } from "../compose/restart-policy.ts";
import { schemas } from "../kubernetes/manifests/schema.ts";
import { identity, read } from "../kubernetes/manifests/testing/samples.ts";

type Steps = readonly string[];

/** Several paths may lead to one key, as to those of a probe. The first stands for all. */
interface Key {
  readonly owner: z.ZodObject;
  readonly name: string;
  readonly path: string;
}

function readKeysOf(schema: z.ZodType, path: Steps = []): Key[] {
  const owner = coreOf(schema);
  if (!(owner instanceof z.ZodObject)) return [];
  return Object.entries(owner.shape).flatMap(([name, own]) => {
    if (coreOf(own) instanceof z.ZodUnknown) return [];
    const hasKeys = Object.keys(Object(coreOf(own)).shape ?? {}).length > 0;
    return hasKeys ? readKeysOf(own, [...path, name]) : { owner, name, path: [...path, name].join(".") };
  });
}

/** Returns the places at which `data` sets the key. */
function placesOf(key: Key, schema: z.ZodType | undefined, data: unknown, steps: Steps): Steps[] {
  if (schema === undefined || data === undefined || data === null) return [];
  if (schema instanceof z.ZodObject)
    return Object.entries(data).flatMap(([name, value]) =>
      schema === key.owner && name === key.name ? [[...steps, name]] : placesOf(key, schema.shape[name], value, [...steps, name]),
    );
  const { innerType, element, valueType, out }: Record<string, z.ZodType | undefined> = Object(schema.def);
  const [item, inner] = [element ?? valueType, innerType ?? out];
  if (item !== undefined) return Object.entries(data).flatMap(([name, one]) => placesOf(key, item, one, [...steps, name]));
  return inner === undefined ? [] : placesOf(key, inner, data, steps);
}

function otherValuesOf(value: unknown): unknown[] {
  if (typeof value === "string") return [`${value}1`, "bind", "service_started", "limits.cpu"];
  if (typeof value === "number") return [value + 1];
  return Array.isArray(value) ? [[...value, value[0]]] : [{ "helm.sh/hook": "test" }];
}

/** Returns copies of the data without the key at this place, and with other values for it. */
function variantsOf<Data>(data: Data, steps: Steps): Data[] {
  const ownerIn = (root: unknown) => Object(steps.slice(0, -1).reduce((at, step) => Object(at)[step], root));
  const name = steps.at(-1)!;
  return [undefined, ...otherValuesOf(ownerIn(data)[name])].map((value) => {
    const copy = structuredClone(data);
    ownerIn(copy)[name] = value;
    return JSON.parse(JSON.stringify(copy));
  });
}

/** `copies`: the fields that repeat the file or a hash of it, and so change with any key. */
function textOf(model: unknown, copies: readonly string[]): string {
  return JSON.stringify(model, (key, value) => {
    if (copies.includes(key)) return undefined;
    if (value instanceof FileTree) return value.encode();
    return value instanceof Map ? [...value] : typeof value === "function" ? value(identity) : value;
  });
}

const sample = (name: string): string => readFileSync(join(import.meta.dirname, "testing", name), "utf8");
const image: ListedImage = { digest: "sha256:empty", names: [], platform: "linux/amd64", settings: { Cmd: ["run"] }, layers: [] };

function composeModel([data]: readonly object[]): string {
  const parsed = project.parse(data);
  const settings = { file: [join(import.meta.dirname, "compose.yaml")] };
  const file = { project: parsed, variables: { WORD: "word" }, secrets: [], secretFiles: [], unset: [], listings: new Map() };
  const images = Object.fromEntries(Object.keys(parsed.services).map((name) => [name, image]));
  const { specs, addressing, traits, unharmed } = new Composition(settings, images, file);
  const policies = Object.values(parsed.services).map(restartPolicyOf);
  const trees = [...specs.values()].map((spec) => withEngineFiles(spec, "10.0.0.2", false));
  return textOf(
    [specs, trees, addressing, traits, unharmed, policies, wantedImagesOf(parsed), notesOf(file, settings)],
    ["service"],
  );
}

describe.each([
  {
    platform: "a compose file",
    keys: readKeysOf(project),
    documents: [parse(sample("every-key.compose.yaml").replace("$FILE", () => JSON.stringify(import.meta.filename)))],
    schemaOf: (): z.ZodType => project,
    modelOf: composeModel,
    // Only the default is accepted.
    inert: ["volumes.driver"],
  },
  {
    platform: "a manifest",
    keys: Object.entries(schemas).flatMap(([kind, schema]) => readKeysOf(schema, [kind])),
    documents: parseAllDocuments(sample("every-key.manifests.yaml")).map((one) => one.toJS()),
    schemaOf: ({ kind }: { kind: keyof typeof schemas }): z.ZodType => schemas[kind],
    modelOf: (objects: readonly object[]) => textOf(read(objects), ["hash", "revision", "fixed"]),
    inert: [
      // Only the default is accepted.
      "StatefulSet.spec.template.spec.volumes.ephemeral.volumeClaimTemplate.spec.volumeMode",
      "Service.spec.internalTrafficPolicy",
      // Selectors choose only pods.
      ...Object.keys(schemas).flatMap((kind) => (kind === "Pod" ? [] : `${kind}.metadata.labels`)),
    ],
  },
])("in $platform", ({ keys, documents, schemaOf, modelOf, inert }) => {
  it("each key that is read has an effect, unless it is listed", () => {
    const usual = modelOf(documents);
    const differs = (variant: typeof documents): boolean => {
      if (!variant.every((one) => schemaOf(one).safeParse(one).success)) return false;
      try {
        return modelOf(variant) !== usual;
      } catch (error) {
        if (error instanceof ImageError) return true;
        throw error;
      }
    };
    const hasEffect = (key: Key): boolean =>
      documents
        .flatMap((one, i) => placesOf(key, schemaOf(one), one, [`${i}`]))
        .some((steps) => variantsOf(documents, steps).some(differs));
    const distinct = keys.filter((key) => keys.find(({ owner, name }) => owner === key.owner && name === key.name) === key);
    expect(distinct.length).toBeGreaterThan(60);
    const found = distinct.filter((key) => !hasEffect(key)).map(({ path }) => path);
    expect(found.sort(), "simulate each of these keys, and set it in testing/every-key.*.yaml").toEqual(inert.toSorted());
  });
});
