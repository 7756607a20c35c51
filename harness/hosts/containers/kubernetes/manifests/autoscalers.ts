/** A HorizontalPodAutoscaler scales its target up to `minReplicas` at once, even without metrics. Nothing else of it is simulated. */

import { z } from "zod";
import type { Written } from "./documents.ts";
import { errorOf, valueAt } from "./problems.ts";
import { maxReplicas } from "./schema.ts";

const autoscaler = z.object({
  spec: z.object({
    scaleTargetRef: z.object({ kind: z.string(), name: z.string() }),
    minReplicas: z.int().min(0).max(maxReplicas, `at most ${maxReplicas} pods`).default(1),
  }),
});

/** Raises `replicas` of the targets among `objects`. Returns how many pods each has gained. @throws ImageError */
export function scaleUp(autoscalers: readonly Written[], objects: readonly Written[], namespace: string): Map<Written, number> {
  const namespaceOf = ({ data }: Written): unknown => valueAt(data, ["metadata", "namespace"]) || namespace;
  const gains = new Map<Written, number>();
  for (const written of autoscalers) {
    const { data: fields, error } = autoscaler.safeParse(written.data);
    if (fields === undefined) throw errorOf(written, error.issues[0]!);
    const { scaleTargetRef, minReplicas } = fields.spec;
    const isNamed = ({ data }: Written): boolean =>
      data["kind"] === scaleTargetRef.kind && valueAt(data, ["metadata", "name"]) === scaleTargetRef.name;
    const target = objects.find((one) => isNamed(one) && namespaceOf(one) === namespaceOf(written));
    if (target === undefined || !["Deployment", "StatefulSet"].includes(scaleTargetRef.kind)) continue;
    const spec = Object(target.data["spec"]);
    const replicas: unknown = spec.replicas ?? 1;
    // Without any replica, autoscaling is off.
    if (typeof replicas !== "number" || replicas <= 0 || replicas >= minReplicas) continue;
    spec.replicas = minReplicas;
    gains.set(target, (gains.get(target) ?? 0) + minReplicas - replicas);
  }
  return gains;
}
