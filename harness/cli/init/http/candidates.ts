/** Lists the URLs at which the application of a stack may respond, the outermost first. */

import { hasSecretParameter } from "../../../hosts/clients/http/url.ts";
import type { TriedUrl } from "../../../sim/servers/url-scan.ts";
import { isCredential } from "../../../text/credentials.ts";
import { isProxy, type Recognized } from "../stores/recognize.ts";
import { type DescribedService, type HttpCheck, type Inlet, mentions, type Stack } from "../stores/stack.ts";
import { applicationsAmong, reachedFrom } from "./applications.ts";
import { httpChecksOf } from "./health-checks.ts";

export interface Candidate extends TriedUrl {
  readonly service: string;
  /** It says where the URL came from: "the Ingress shop". */
  readonly source: string;
  /** Whether anything but an open port suggests HTTP. */
  readonly isLikely: boolean;
}

/** A path with what names it. */
type Page = Pick<HttpCheck, "path" | "hostHeader"> & { readonly source?: string };

const usualPorts = /^(?:80|443|300\d|4000|4200|500[01]|5173|80[089]\d|8443|8888)$/;
const webPortName = /^(?:tcp-)?(?:https?|web|www|api|ui)\b/;
const otherPortName = /metrics|prom|grpc|debug|pprof|webhook/;

const exposures = ["route", "published", "internal", "pod"];
const maxCandidates = 40;

/** Returns the value of `connect`. */
export function urlOf({ isSecure, host, port, path, hostHeader }: TriedUrl): string {
  const authority = port === (isSecure ? 443 : 80) ? host : `${host}:${port}`;
  const fragment = hostHeader === undefined ? "" : `#host=${hostHeader}`;
  return `${isSecure ? "https" : "http"}://${authority}${path.replaceAll("$", "$$$$")}${fragment}`;
}

const configurationOf = ({ files }: DescribedService): string => Object.values(files).join("\n").replace(/#.*/g, "");
const isWebProxy = (service: DescribedService): boolean =>
  isProxy(service) || /\b(?:caddy|varnish|openresty)\b/.test(service.image);

function checkedPages(service: DescribedService, port?: number): Page[] {
  const checks = httpChecksOf(service).filter((check) => (port ?? check.port) === check.port);
  return checks.map(({ path, hostHeader, title }) => ({ path, hostHeader, source: `the ${title} of ${service.name}` }));
}

/** A proxy often responds to its own health check by itself, so the paths that it passes on come first. */
function proxiedPages(proxy: DescribedService, behind: readonly DescribedService[]): Page[] {
  const locations = configurationOf(proxy).matchAll(
    /location\s+(?:\^~\s+)?(\/[\w./-]*)\s*\{[^}]*?\b(?:proxy|fastcgi|uwsgi)_pass/g,
  );
  const prefixes = [...locations].map(([, path]) => path!);
  const checked = behind.flatMap((service) => checkedPages(service));
  const passed = (prefixes.includes("/") ? [] : prefixes).flatMap((prefix) => [
    ...checked.map((page) => (page.path.startsWith(prefix) ? page : { ...page, path: prefix.replace(/\/$/, "") + page.path })),
    { path: prefix, source: `the configuration of ${proxy.name}` },
  ]);
  return [...passed, ...checked, ...(behind.length > 0 ? [{ path: "/" }] : [])];
}

/** Returns a name that the server accepts, in case it refuses that of its service. */
function otherHostOf(service: DescribedService, behind: readonly DescribedService[]): string {
  const variables = [service, ...behind].flatMap(({ env }) => Object.entries(env));
  const allowed = variables.find(([name]) => /(?:ALLOWED_HOSTS|TRUSTED_DOMAINS|VIRTUAL_HOST)$/.test(name))?.[1];
  const named = /\bserver_name\s+([a-z][\w.-]*)/i.exec(configurationOf(service))?.[1];
  return named ?? /[a-z][\w.-]*/i.exec(allowed ?? "")?.[0] ?? "localhost";
}

function candidatesAt(inlet: Inlet, service: DescribedService, behind: readonly DescribedService[]): Candidate[] {
  const { host, port, targetPort, exposure, outerPort = port } = inlet;
  const check = httpChecksOf(service).find((one) => one.port === targetPort);
  const portName = service.portNames?.get(targetPort) ?? "";
  const isRouted = exposure === "route";
  if (!isRouted && (otherPortName.test(portName) || check?.path === "/metrics")) return [];
  const isUsual = [targetPort, outerPort].some((one) => usualPorts.test(String(one)));
  const isLikely = isRouted || check !== undefined || webPortName.test(portName) || isUsual;
  const isSecure = inlet.isSecure === true || (check?.isSecure ?? (/^8?443$/.test(String(targetPort)) || portName === "https"));
  const pages: Page[] = [
    ...(inlet.path === undefined ? [] : [{ path: inlet.path }]),
    ...(isWebProxy(service) ? proxiedPages(service, behind) : []),
    ...checkedPages(service, targetPort),
    { path: "/" },
    ...behind.flatMap((other) => checkedPages(other)),
  ];
  const plain = pages.map(({ path, hostHeader, source }) => ({
    service: service.name,
    host,
    port,
    isSecure,
    isLikely,
    path: path.replace(/^\/?/, "/").replace(/[^!-~]+|#/g, encodeURIComponent),
    hostHeader: [inlet.hostHeader, hostHeader].find((one) => /^[\w.-]+(?::\d+)?$/.test(one ?? "")),
    source: [inlet.source ?? [], source ?? []].flat().join(" and ") || `the port ${port} of ${service.name}`,
  }));
  const otherHost = otherHostOf(service, behind);
  return plain.flatMap((one) => (one.hostHeader === undefined && !isSecure ? [one, { ...one, hostHeader: otherHost }] : [one]));
}

/** Returns the container that listens behind an inlet. */
function containerAt({ service, targetPort }: Inlet, services: readonly DescribedService[]): DescribedService | undefined {
  const own = services.filter(({ name, isPreparation }) => name === service && !isPreparation);
  const checked = own.find((one) => httpChecksOf(one).some(({ port }) => port === targetPort));
  return own.find(({ ports }) => ports.includes(targetPort)) ?? checked ?? own[0];
}

/** Returns the values that no URL may contain. A file of secrets also has paths and short names, which it may. */
function secretValuesOf({ secrets }: Pick<Stack, "secrets">, services: readonly DescribedService[]): string[] {
  const long = secrets.flatMap((file) => Object.values(file)).filter((value) => /^[^/]{12}/.test(value));
  const variables = [...secrets, ...services.map(({ env }) => env)].flatMap((file) => Object.entries(file));
  const named = variables.filter(([name, value]) => isCredential(name, value));
  return [...long, ...named.map(([, value]) => value)];
}

const compareRanks = (a: readonly number[], b: readonly number[]): number => a.map((one, i) => one - b[i]!).find(Boolean) ?? 0;

/** No URL has a secret. */
export function candidatesOf(
  stack: Pick<Stack, "inletsOf" | "secrets">,
  services: readonly DescribedService[],
  stores: readonly Recognized[],
): Candidate[] {
  const applications = applicationsAmong(services, stores);
  const ranked = stack.inletsOf(services).flatMap((inlet) => {
    const service = containerAt(inlet, services);
    if (service === undefined || !applications.includes(service)) return [];
    const reached = reachedFrom([service.name], services);
    const behind = applications.filter((other) => other !== service && reached.includes(other.name));
    const candidates = candidatesAt(inlet, service, behind);
    if (candidates.length === 0) return [];
    const { isLikely, isSecure } = candidates[0]!;
    const usesStore = stores.some(({ servers }) => servers.some((name) => reached.includes(name)));
    const namesStore = stores.some(({ containers }) => containers.some((one) => mentions(service, one)));
    const rank = [
      // A proxy with a published port is the entry, whatever the number of that port.
      !isLikely && !(isWebProxy(service) && behind.some((other) => httpChecksOf(other).length > 0)),
      exposures.indexOf(inlet.exposure),
      inlet.exposure === "route" && !usesStore,
      // A browser calls a published back end by itself, so the pages of a front end do not depend on that.
      inlet.exposure === "published" && !isWebProxy(service) && !namesStore,
      applications.filter((other) => mentions(other, service)).length,
      !isWebProxy(service),
      -reached.length,
      isSecure,
      inlet.port !== 80,
    ];
    return { candidates, rank: rank.map(Number) };
  });
  const all = ranked.sort((a, b) => compareRanks(a.rank, b.rank)).flatMap(({ candidates }) => candidates);
  const urls = all.map(urlOf);
  const secrets = secretValuesOf(stack, services);
  const hasSecret = ({ path }: Candidate): boolean => hasSecretParameter(path) || secrets.some((one) => path.includes(one));
  return all.filter((one, i) => urls.indexOf(urls[i]!) === i && !hasSecret(one)).slice(0, maxCandidates);
}
