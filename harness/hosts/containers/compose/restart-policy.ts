/** Reads when Docker restarts the container of a service. */

import type { Service } from "../../images/compose/model.ts";
import type { RestartPolicy } from "../../machine/containers.ts";

const conditions: ReadonlyMap<string, RestartPolicy["after"]> = new Map([
  ["always", "any exit"],
  ["unless-stopped", "any exit"],
  ["any", "any exit"],
  ["on-failure", "failure"],
]);

function policyOf(text: string, condition: string, attempts: number): RestartPolicy {
  const after = conditions.get(condition) ?? "no exit";
  return { text, after, ...(after === "failure" && attempts > 0 && { maxRestarts: attempts }) };
}

/**
 * As in Compose, `deploy.restart_policy` takes precedence, and its `delay` and `window` have no effect. Without a `condition` it
 * restarts nothing, although the specification has the default `any`.
 */
export function restartPolicyOf({ restart, deploy }: Pick<Service, "restart" | "deploy">): RestartPolicy {
  if (deploy?.restart_policy !== undefined) {
    const { condition, max_attempts: attempts = 0 } = deploy.restart_policy;
    if (condition === undefined) return { text: "a `restart_policy` without a `condition`", after: "no exit" };
    const limit = attempts > 0 ? `, max_attempts: ${attempts}` : "";
    return policyOf(`\`restart_policy: { condition: ${condition}${limit} }\``, condition, attempts);
  }
  if (restart === undefined) return { text: "no `restart` policy", after: "no exit" };
  const [condition = "", attempts = 0] = restart.split(":");
  return policyOf(`\`restart: ${restart}\``, condition, Number(attempts));
}

/** Docker's engine refuses a limit on the restarts with any other condition than `on-failure`. Swarm accepts it. */
export function restartPolicyProblem(name: string, { deploy }: Service): string | undefined {
  const { condition, max_attempts: attempts = 0 } = deploy?.restart_policy ?? {};
  if (attempts === 0 || condition === "on-failure") return undefined;
  return `Docker would refuse to create ${name}, whose \`max_attempts\` needs \`condition: on-failure\`; set that condition, or remove the limit`;
}
