/** What is kept of the database URL in a project's example file. */

/** Options that lead to another server or account, or that ask for what the test server lacks: TLS and replicas. */
const replaced =
  /^(?:host(?:addr)?|port|(?:unix_)?socket(?:path)?|user(?:name)?|password|dbname|database|auth\w*|replicaSet|loadBalanced|readPreference\w*|retryWrites|w|srv\w+|proxy\w+)=|^(?:(?:use|require)?(?:ssl|tls)[\w-]*|channel_binding)=(?!(?:disabled?|false|0)$)/i;

/** The query of the URL with its "?", or nothing. `added`: options such as "parseTime=true", which count unless the URL sets them. */
export function optionsOf(url: string, ...added: string[]): string {
  const own = (/\?([^#@\s]*)$/.exec(url)?.[1] ?? "").split("&").filter((one) => one !== "" && !replaced.test(one));
  const all = [...own, ...added.filter((one) => !own.some((other) => other.split("=")[0] === one.split("=")[0]))];
  return all.length === 0 ? "" : `?${all.join("&")}`;
}
