/** Gives a built-in client its certificates. The private keys reach the workers in memory, and are in no bundle. */

import { createHash } from "node:crypto";
import { resolve } from "node:path";
import type { Variables } from "../../../text/secrets.ts";
import type { ConnectionString } from "../../clients/connection-string.ts";
import type { Tls } from "../../clients/tls.ts";
import type { App } from "../../common/define.ts";
import { threadData } from "../../common/thread-data.ts";
import type { InitialFiles } from "../../containers/common/platform.ts";
import type { HostedApp } from "../hosted-app.ts";
import { type NodeFiles, resolveTls } from "./certificates.ts";
import { filesOfNode, filesOfRole, readSmallFile } from "./node-files.ts";

export interface TlsSite {
  readonly app: App;
  /** The app's file, and the folder that it sees as /app. */
  readonly path: string;
  readonly root: string;
  /** The role that the string names. */
  readonly servers: HostedApp["roles"][number];
  readonly containers: ReadonlyMap<string, readonly InitialFiles[]>;
}

/** The files of all containers and roles. */
export function filesOfNodes(site: TlsSite): NodeFiles[] {
  const { app, servers, containers } = site;
  const names = ("names" in servers && servers.names) || [];
  return [
    ...[...containers].map(([node, files]) => filesOfNode(files, names.includes(node))),
    ...Object.entries(app.roles).flatMap(([name, role]) =>
      "files" in role ? filesOfRole(role, site, name === servers.name) : [],
    ),
  ];
}

/** Returns the ID for `tlsWithId`, which changes with the certificates. From `folders`, a relative path counts. @throws ConnectError */
export function prepareTls(
  { tls: request, user, hosts, client, options }: ConnectionString,
  nodes: readonly NodeFiles[],
  folders: readonly string[],
): { id: string; note: string } {
  const { tls, note } = resolveTls(request!, {
    nodes: nodes.toSorted((a, b) => Number(b.isServer) - Number(a.isServer)),
    readProjectFile: (path) => folders.map((folder) => readSmallFile(resolve(folder, path))).find((text) => text !== undefined),
    user,
    names: client.isHttpService ? [options["host"]!.split(":")[0]!] : hosts.map(({ name }) => name),
  });
  const withoutKeys = JSON.stringify({ ...tls, pairs: tls.pairs.map((pair) => pair?.cert) });
  const id = `seedquake tls ${createHash("sha256").update(withoutKeys).digest("hex")}`;
  threadData.set(id, tls);
  return { id, note };
}

/** `secrets`: the private keys, which reports must not show. */
export function tlsWithId(id: string): { readonly tls: Tls; readonly secrets: readonly Variables[] } {
  const tls = threadData.get(id) as Tls;
  return { tls, secrets: tls.pairs.flatMap((pair) => (pair === null ? [] : { TLS_KEY: pair.key })) };
}
