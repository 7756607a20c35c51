/** Finds the URL that the command of a health check or a probe requests. */

import type { DescribedService, HttpCheck } from "../stores/stack.ts";

const localHosts = /^(?:localhost|127\.[\d.]+|0\.0\.0\.0|\[::1?\]|)$/;
const rest = String.raw`([\w.-]*|\[[:\d]+\])(?::(\d+))?([/?][^\s"'\x60\\;|)#<>]*)?`;
const withScheme = new RegExp(String.raw`\b(https?)://(?:[^\s/@]*@)?${rest}`, "g");
/** curl and wget need no scheme. */
const withoutScheme = new RegExp(String.raw`\b(?:curl|wget)\b[^;|]*?[\s"']()(?=localhost|127\.|0\.0\.0\.0)${rest}`, "g");
/** An image without either may write its request by hand. */
const rawRequest = /\/dev\/tcp\/()([\w.]+)\/(\d+).*?GET (\/\S*)/gs;

/** Fills in the variables as a shell would. An unknown one, such as the container's own address, becomes empty. */
function expandVariables(text: string, env: DescribedService["env"]): string {
  const reference = /\$(?:(\w+)|\{(\w+)(?::?-([^}]*))?\}|\((\w+)[^)]*\))/g;
  return text.replace(reference, (_, plain, braced, fallback = "", other) => env[plain ?? braced ?? other] || fallback);
}

/** Returns the command with the mounted scripts that it names, and with the values of its variables. */
export function scriptOf(command: string, { files, env }: DescribedService): string {
  const scripts = Object.entries(files).flatMap(([path, text]) => (command.includes(path) ? text : []));
  return expandVariables([command, ...scripts].join("\n").replace(/^[ \t]*#.*/gm, ""), env);
}

export const isOwnHost = (host: string, { hostnames }: DescribedService): boolean =>
  localHosts.test(host) || hostnames.includes(host);

/** Returns the requests that a container's checks send to the container itself. */
export function httpChecksOf(service: DescribedService): HttpCheck[] {
  return (service.checks ?? []).flatMap((check): HttpCheck[] => {
    if (!("command" in check)) return [check];
    const script = scriptOf(check.command, service);
    const header = /\bHost: *([\w.:-]+)/i;
    const hostHeader = header.exec(script)?.[1];
    const matches = [withScheme, withoutScheme, rawRequest].flatMap((pattern) => [
      ...script.replace(header, "").matchAll(pattern),
    ]);
    return matches.flatMap(([, scheme, host = "", port, path = "/"]) => {
      if (!isOwnHost(host, service)) return [];
      const isSecure = scheme === "https";
      return { title: check.title, port: Number(port ?? (isSecure ? 443 : 80)), path, isSecure, hostHeader };
    });
  });
}
