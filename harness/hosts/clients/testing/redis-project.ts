/** A compose project whose image has the installed Redis. */

import { composeProject } from "../../containers/common/testing/compose-project.ts";
import { installedFiles, shellFiles } from "../../images/testing/build.ts";

export function redisProject() {
  const data = [{ name: "data", type: "directory" as const }];
  const layers = () => [shellFiles(), installedFiles(["redis-server", "redis-cli"]), data];
  const own = composeProject(() => [{ name: "redis:7", layers: layers(), settings: { WorkingDir: "/data" } }]);
  const keys = { compose: "./compose.yaml", images: ["./images.tar"], runs: 1, start: "warm" };
  return {
    ...own,
    setUp(services: object, scenario: object): void {
      own.write("compose.yaml", JSON.stringify({ services }));
      own.write("s.yaml", JSON.stringify({ ...keys, ...scenario }));
    },
  };
}

export const server = (options: string, more: object = {}): object => ({
  image: "redis:7",
  command: `redis-server --protected-mode no --repl-diskless-sync-delay 0 ${options}`,
  ...more,
});

export const nodes = [1, 2, 3, 4, 5, 6].map((number) => `node${number}`);
const create = `redis-cli --cluster create ${nodes.map((node) => `${node}:6379`).join(" ")} --cluster-replicas 1 --cluster-yes`;

/** Three primaries, each with a replica. */
export const clusterServices = {
  ...Object.fromEntries(nodes.map((node) => [node, server("--cluster-enabled yes --cluster-node-timeout 1000")])),
  create: { image: "redis:7", command: ["sh", "-c", `sleep 1; ${create}`], depends_on: nodes },
};
