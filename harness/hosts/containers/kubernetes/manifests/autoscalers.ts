/** A HorizontalPodAutoscaler scales its target up to `minReplicas` at once, even without metrics. Nothing else of it is simulated. */

import { z } from "zod";
import type { Observation } from "../../../../observations/observation.ts";
import type { Written } from "./documents.ts";
import { errorOf, titleOf, valueAt } from "./problems.ts";
import { maxReplicas } from "./schema.ts";

const autoscaler = z.object({
  spec: z.object({
    scaleTargetRef: z.object({ kind: z.string(), name: z.string() }),
    minReplicas: z.int().min(0).default(1),
  }),
});

export interface Scaling {
  /** Each target has gained so many pods. */
  readonly gains: ReadonlyMap<Written, number>;
  /** They name the targets that keep their `replicas`. */
  readonly observations: readonly Observation[];
}

/** Returns why the simulation cannot have so many pods of the target, if it cannot. */
function whyUnscalable({ data }: Written, pods: number): string | undefined {
  if (pods > maxReplicas) return `at most ${maxReplicas} are simulated`;
  const volumes = [valueAt(data, ["spec", "template", "spec", "volumes"])].flat();
  const hasClaim = volumes.some((volume) => valueAt(volume, ["persistentVolumeClaim"]));
  return hasClaim ? "they would share a claim, and the simulation has no shared disks" : undefined;
}

/** Raises `replicas` of the targets among `objects`. @throws ImageError */
export function scaleUp(autoscalers: readonly Written[], objects: readonly Written[], namespace: string): Scaling {
  const namespaceOf = ({ data }: Written): unknown => valueAt(data, ["metadata", "namespace"]) || namespace;
  const gains = new Map<Written, number>();
  const observations: Observation[] = [];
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
    const obstacle = whyUnscalable(target, minReplicas);
    if (obstacle !== undefined) {
      observations.push({
        code: "platform-difference",
        text: `${titleOf(target)} has ${replicas} of the ${minReplicas} pods of its autoscaler, because ${obstacle}`,
      });
      continue;
    }
    spec.replicas = minReplicas;
    gains.set(target, (gains.get(target) ?? 0) + minReplicas - replicas);
  }
  return { gains, observations };
}
