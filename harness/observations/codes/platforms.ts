/** The observations of compose files, Kubernetes manifests, images and test commands. */

import type { CodeRows } from "../results.ts";

export const platformCodes = {
  "kubernetes-api": {
    class: "lacking",
    means: "A pod has connected to the Kubernetes API, which is not simulated.",
  },
  "blocked-pod": {
    class: "failure",
    means:
      "A pod of a StatefulSet with `OrderedReady` was deleted while one with a lower ordinal stayed down. Kubernetes would not create it again.",
    place: "the StatefulSet",
  },
  "unowned-claim": {
    class: "untested",
    means:
      "A pod without `fsGroup` mounts a claim, and does not run as root. It can write to a simulated claim, but not to a new one on block storage.",
    place: "the workload",
  },
  "platform-difference": {
    class: "gap",
    means: "The test differs from what Docker or Kubernetes would do, as for a shared volume or a rollout.",
  },
  "omitted-surge": {
    class: "gap",
    means: "A pod with a claim or a UDP port was stopped before its replacement started, although Kubernetes would run both.",
    place: "the Deployment",
  },
  "unclean-stop": {
    class: "gap",
    means: "A hook of a container failed or did not finish, or a container was killed at the end of its grace period.",
  },
  "failing-operations": {
    class: "gap",
    means: "Over a quarter of the operations on containers failed in a run without faults.",
  },
  "incomplete-commands": {
    class: "gap",
    means: "A test command never ran, or was killed at the end of a run.",
  },
  "platform-advice": {
    class: "advice",
    means: "A compose file or a manifest has a likely mistake, such as a probe without an effect or an unset variable.",
  },
} as const satisfies CodeRows;
