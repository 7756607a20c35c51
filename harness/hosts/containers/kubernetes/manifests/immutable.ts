/** The fields that the API server lets no update change. */

import { createHash } from "node:crypto";
import { type Fields, isFields } from "./documents.ts";
import { amountOf } from "./downward.ts";
import { storedDataOf } from "./lookups.ts";
import type { FixedFields } from "./model.ts";
import type { ObjectOf, Objects } from "./objects.ts";
import { type Kind, schemas } from "./schema.ts";

function normalized(value: unknown): unknown {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(normalized);
  if (!isFields(value)) return value;
  const entries = Object.keys(value)
    .sort()
    .map((key) => [key, normalized(value[key])]);
  const present = entries.filter(([, one]) => one !== undefined);
  return present.length === 0 ? undefined : present;
}

/** The order of keys makes no difference to it, nor do empty maps and lists. */
export function fingerprintOf(value: unknown): string {
  return createHash("sha256")
    .update(JSON.stringify([normalized(value)]))
    .digest("hex");
}

/** Returns the bytes that a claim requests. The API server compares amounts, so 1Gi equals 1024Mi. */
function storageOf(claimSpec: unknown): number {
  return Number(amountOf(Object(claimSpec).resources?.requests?.storage ?? 0)) / 1e9;
}

function fixedValuesOf({ kind, fields, place }: ObjectOf<Kind>): Fields {
  const { spec, immutable, binaryData } = Object(fields);
  switch (kind) {
    case "StatefulSet": {
      const { selector, serviceName, podManagementPolicy } = fields.spec;
      const volumeClaimTemplates = fields.spec.volumeClaimTemplates.map((claim, i) => [
        place.at("spec", "volumeClaimTemplates", i, "metadata").value,
        { ...claim.spec, volumeMode: undefined, resources: Object(claim.spec).resources?.limits },
        storageOf(claim.spec),
      ]);
      return { selector, serviceName, podManagementPolicy, volumeClaimTemplates };
    }
    case "Deployment":
      return { selector: spec.selector };
    case "Job":
      return { template: spec.template };
    case "Pod": {
      const containers = [...spec.initContainers, ...spec.containers].map((one) => ({ ...one, image: undefined }));
      return { containers, volumes: spec.volumes };
    }
    case "PersistentVolumeClaim":
      // Without a class, the cluster fills in its own.
      return { accessModes: spec.accessModes, ...(spec.storageClassName && { storageClassName: spec.storageClassName }) };
    case "Secret":
    case "ConfigMap":
      return {
        type: Object(fields).type ?? "Opaque",
        ...(immutable === true && { immutable, data: [storedDataOf(fields), binaryData] }),
      };
    default:
      return {};
  }
}

/** Helm deletes a hook before it creates it again, and a Job with a time to live deletes itself. */
export function isLasting({ phase, fields }: ObjectOf<Kind>): boolean {
  return phase === "install" && Object(fields).spec?.ttlSecondsAfterFinished === undefined;
}

export function fixedFieldsOf(objects: Objects): FixedFields[] {
  const lasting = objects.all(...(Object.keys(schemas) as Kind[])).filter(isLasting);
  return lasting.map((object) => ({
    title: `${object.kind} ${object.name}`,
    namespace: object.namespace,
    place: object.place.line,
    ...(object.kind === "PersistentVolumeClaim" && { storageBytes: storageOf(object.fields.spec) }),
    fingerprints: new Map(Object.entries(fixedValuesOf(object)).map(([field, value]) => [field, fingerprintOf(value)])),
  }));
}
