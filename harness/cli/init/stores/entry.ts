/** How clients reach a store, and the connection string for that. */

import type { BuiltInClient } from "../../../hosts/clients/client.ts";
import type { Address, Stack } from "./stack.ts";

export interface Entry {
  readonly client: BuiltInClient;
  readonly scheme: string;
  /** As the string has them, with the "@". Empty if there are none. */
  readonly credentials: string;
  /** By the names of services. */
  readonly hosts: readonly Address[];
  readonly path: string | undefined;
  readonly options: Readonly<Record<string, string>>;
}

export function connectOf({ client, scheme, credentials, hosts, path, options }: Entry, stack: Pick<Stack, "hostsOf">): string {
  const names = stack.hostsOf(hosts).map(({ name, port }) => (port === client.schemes[scheme] ? name : `${name}:${port}`));
  const query = String(new URLSearchParams(options));
  const ending = `${path === undefined ? "" : `/${encodeURIComponent(path)}`}${query === "" ? "" : `?${query}`}`;
  return `${scheme}://${credentials}${names.join(",")}${ending}`;
}
