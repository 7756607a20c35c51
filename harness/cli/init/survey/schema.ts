/** Finds a project's OpenAPI schema: a file, or the paths at which its server may offer one. */

import { type Codebase, matchesIn } from "./codebase.ts";

const hasVersion = /(?:^|[{,]\s*|^\s*)["']?(?:openapi["']?\s*:\s*["']?3\.|swagger["']?\s*:\s*["']?2\.)/m;

/** The file that describes the most operations. */
export function findSchemaFile(base: Codebase): string | undefined {
  const size = (path: string): number => base.text(path).match(/\b(?:get|post|put|patch|delete)["']?\s*:|\$ref/g)?.length ?? 0;
  return base.files
    .filter((path) => /\.(?:json|ya?ml)$/.test(path) && !/lock\.|^package\.json$/.test(path))
    .filter((path) => hasVersion.test(base.text(path)) && /\bpaths["']?\s*:/.test(base.text(path)) && size(path) > 0)
    .toSorted((a, b) => size(b) - size(a))[0];
}

/** Where the usual libraries serve it unless they are told otherwise. */
const usualPaths = [
  ...["/openapi.json", "/openapi.yaml", "/swagger.json", "/swagger", "/doc", "/openapi", "/api-docs.json", "/api-docs"],
  ...["/api-json", "/documentation/json", "/docs/json", "/api/openapi.json", "/reference/openapi.json"],
];

/** The paths that are worth asking, the likeliest first. */
export function schemaPaths(base: Codebase): string[] {
  const rooted = (path: string): string => `/${path.replace(/^\/|\/$/g, "")}`;
  const find = (pattern: RegExp): string[] => matchesIn(base, base.code, pattern).map(rooted);
  const own = [
    ...find(/\.doc(?:31)?\(\s*["'`]([\w./-]+)/g),
    ...find(/\bjsonDocumentUrl:\s*["'`]([\w./-]+)/g),
    ...find(/\bSwaggerModule\.setup\(\s*["'`]([\w./-]+)/g).map((path) => `${path}-json`),
    ...find(/\broutePrefix:\s*["'`]([\w./-]+)/g).flatMap((path) => [`${path}/json`, `${path}/openapi.json`]),
    ...find(/["'`](\/[\w./-]*(?:openapi|swagger|api-?docs|spec\b)[\w./-]*)["'`]/gi),
    ...find(/["'`](\/?(?:[\w-]+\/)*(?:docs?|swagger))["'`]/g).flatMap((path) => [`${path}-json`, `${path}/json`, `${path}.json`]),
  ];
  const prefixes = ["", ...find(/\b(?:setGlobalPrefix|basePath)\(\s*["'`]([\w./-]+)/g)];
  return [...new Set([...prefixes.flatMap((prefix) => own.map((path) => prefix + path)), ...usualPaths])].slice(0, 60);
}
