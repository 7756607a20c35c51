/** Learns from the running app which requests it takes and how a user signs in, and writes that down for later runs. */

import { existsSync, readFileSync } from "node:fs";
import { join, posix } from "node:path";
import { parse } from "yaml";
import { writeUserFile } from "../../project/write-file.ts";
import type { Prepared } from "../../run/prepared.ts";
import { countOf as count } from "../../text/count.ts";
import { type Api, readOpenApi, whyNoOpenApi } from "../races/requests/openapi.ts";
import { commentsOf, type Login, loginOperationsOf } from "./account/login.ts";
import { isUsual, loginText } from "./account/login-text.ts";
import { type ProjectFiles, seededAccounts } from "./account/seeded.ts";
import { type Client, Host, isDenied } from "./client.ts";
import { entryOf, LearnedDocument, lineOf, originalEntry } from "./document.ts";
import { Explorer, listOperations, timeWasUp } from "./explore.ts";
import { generated, isIdentity, isLeaf, isPassword, omit, unlinked } from "./fields.ts";
import { definitionOf, expressionOf, type FoundLink, foundLinksOf, nameOf } from "./links.ts";
import { nextRoutes } from "./observe/routers/next.ts";
import { fieldsOf, isRead, isUnserved, isWorking, type Operation, sentFieldsOf, withoutAbsent } from "./operation.ts";
import { stuckReads, stuckWrites } from "./stuck.ts";

export interface LearnOptions {
  readonly project: string;
  /** The files are scenarios/<name>.*. */
  readonly name: string;
  /** Loads the app with one node of the server. `document` is the setting `openapi`. */
  load(document: string | undefined): Promise<Prepared>;
  /** The project's files, in which seeded accounts are looked for. */
  readonly codebase: ProjectFiles;
  /** The project's own OpenAPI document, as the setting `openapi` takes it. */
  readonly document?: string | undefined;
  /** The server's environment, in which the credentials of a first account are looked for. */
  readonly env?: Readonly<Record<string, string>>;
  /** The value of `performance.now()` at which learning ends with what it has. Default: none. */
  readonly deadlineMs?: number;
  readonly progress?: (line: string) => void;
}

export interface Learned {
  /** For the settings `openapi` and `skip` of the workload. Without `openapi`, no operation was found. */
  readonly openapi: string | undefined;
  readonly skip: readonly string[];
  /** The files that were written or updated, from the project's folder. */
  readonly files: readonly string[];
  /** For inside `defineApp({ ... })`: the function `login`, or nothing. */
  readonly fields: string;
  /** What was learned, and what is still needed, the most blocking first. An item may have several lines. */
  readonly found: readonly string[];
  readonly needed: readonly string[];
  /** An item about the reads that never succeeded, and that runs do not know of. */
  readonly droppedReads?: string | undefined;
  /** The operations that count as working in `found`, such as "POST /orders". */
  readonly working?: readonly string[];
  /** How many of the operations write, whether or not they work. */
  readonly writeCount?: number;
  readonly hasWorkingWrite?: boolean;
  /** Nothing was learned, because the app or its document could not be loaded. */
  readonly hasFailed?: boolean;
  /** The first step that was not completed, if learning ended early. Before the last round, `needed` begins with the reason. */
  readonly endedBefore?: Explorer["endedBefore"];
  /** Whether the time ran out with more writes left to learn than were learned. */
  readonly needsTime?: boolean;
  /** Whether a write that does not work got a 5xx or no response. */
  readonly hasServerErrors?: boolean;
}

const folder = "scenarios";

function servedDocument(client: Client, path: string): unknown {
  const body = client.send({ f: `GET ${path}`, url: path }).response?.body;
  try {
    return typeof body === "string" ? parse(body, { merge: true, uniqueKeys: false, logLevel: "error" }) : body;
  } catch {
    return undefined;
  }
}

/**
 * Starts the app several times. If the OpenAPI file exists, it continues from that.
 * @throws the errors of loading a scenario, also for an OpenAPI file that is not valid
 */
export async function learnRequests(options: LearnOptions): Promise<Learned> {
  const { project, name, env = {}, progress = () => {} } = options;
  const own = `./${name}.openapi.yaml`;
  const file = posix.join(folder, own);
  const before = existsSync(join(project, file)) ? readFileSync(join(project, file), "utf8") : undefined;
  const source = before === undefined ? options.document : own;
  const prepared = await options.load(source);
  const document = new LearnedDocument(name, before);
  const host = new Host(prepared);

  let api: Api | undefined;
  let operations: Operation[] = [];
  let hasLogin = false;
  const stop = await host.run((client) => {
    const data = source?.startsWith("/") === true ? servedDocument(client, source) : Object.values(prepared.documents ?? {})[0];
    api = whyNoOpenApi(data) === undefined ? readOpenApi(data) : undefined;
    hasLogin = client.hasOwnLogin();
    // Most handlers of multipart forms also take JSON, as long as the file is optional. They are learned from the router.
    const uploads = (api?.endpoints ?? []).flatMap(({ f, body }) =>
      typeof body === "object" && body.unsupported.includes("multipart/") ? f : [],
    );
    operations = listOperations(
      client,
      api?.endpoints ?? [],
      nextRoutes(project),
      (f) => (document.wasStuck(f) || uploads.includes(f)) && !document.isEdited(f),
    ).filter(({ f, documented }) => documented !== undefined || !document.isEdited(f));
    for (const operation of operations) operation.readsUpload = uploads.includes(operation.f);
  });
  if (operations.length === 0) {
    const advice = `no routes were found${stop === undefined ? ", as the server uses no router that seedquake knows" : ` (${stop.sentence})`}; name an OpenAPI document as \`openapi\` in ${folder}/${name}.yaml, or write \`flows\` in ${folder}/${name}.app.ts (docs/guides/api-races.md#flows-and-log-in)`;
    return { openapi: source, skip: [], files: [], fields: "", found: [], needed: [advice] };
  }
  for (const operation of operations) {
    operation.isEdited = before !== undefined && document.isEdited(operation.f);
    // The user's example is what runs will send, so no other value may take its place here.
    for (const field of operation.isEdited ? fieldsOf(operation) : [])
      if (field.declared?.example !== undefined && field.choice.kind === "constant") field.choices = [field.choice];
    const body = operation.documented?.body;
    if (typeof body === "object" || body === "text") operation.skipped = unsupportedBody;
  }
  const duplicates = operations.filter((one) => one.duplicateOf !== undefined && !one.isEdited);
  operations = operations.filter((one) => !duplicates.includes(one));
  progress(`learning ${count(operations.length, "operation")}`);
  const fieldsBefore = new Map(operations.map((one) => [one, signatureOf(one)]));
  const valuesBefore = new Map(operations.flatMap(fieldsOf).map((field) => [field, JSON.stringify(unlinked(field))]));
  /** Whether the request that works differs from the one that the document describes. */
  const isCorrected = (one: Operation): boolean =>
    signatureOf(one) !== fieldsBefore.get(one) ||
    (one.outcome === "works" &&
      sentFieldsOf(one).some(
        (field) =>
          field.place[0] !== "path" && field.choice.kind !== "link" && JSON.stringify(field.choice) !== valuesBefore.get(field),
      ));
  const roles = prepared.protocol.roles?.map((role) => role.name) ?? [];
  const resources = {
    operations,
    seeded: seededAccounts(options.codebase, env),
    mailRoles: ["mail", "outside"].filter((role) => roles.includes(role)),
  };
  host.deadlineMs = options.deadlineMs ?? host.deadlineMs;
  const explorer = new Explorer(host, resources, progress);
  await explorer.explore(hasLogin);

  const { login } = explorer;
  // The workload can find a log-in only among the operations of its document.
  const isUndocumented = api !== undefined && login?.steps.some(({ operation }) => operation?.documented === undefined) === true;
  const needsLogin = login !== undefined && (!isUsual(login) || isUndocumented);
  const inLogin = loginOperationsOf(login);
  const unserved = operations.filter(isUnserved);
  const existing = withoutAbsent(operations);
  const obsolete = [...unserved, ...duplicates].filter(({ documented }) => documented !== undefined);
  const tested = existing.filter((one) => !inLogin.includes(one));
  // A write that is stuck needs an entry that the user can edit, unless it only lacks a right.
  const addsToDocument = (one: Operation): boolean =>
    !isRead(one) &&
    one.skipped === undefined &&
    one.last !== undefined &&
    (one.outcome === "works"
      ? one.documented === undefined || isCorrected(one)
      : !isDenied(one.last) && (one.outcome === "refused" || one.documented === undefined));
  const listed = existing.filter((one) =>
    inLogin.includes(one) ? !needsLogin : !isRead(one) || one.documented !== undefined || isUsefulRead(one, existing),
  );
  const links = listed
    .filter((one) => !inLogin.includes(one))
    .flatMap((one) => foundLinksOf(one, listed, host.hasDatabase))
    // Runs have their own rules for the values of accounts, which give each user another user's id.
    .filter(({ producer, isGuessable }) => !isGuessable || !login?.steps.some(({ operation }) => operation === producer));
  const writesFile =
    before !== undefined ||
    api === undefined ||
    obsolete.some((one) => !isRead(one)) ||
    tested.some(addsToDocument) ||
    links.some(({ isGuessable }) => !isGuessable);
  const entryFor = (one: Operation): object => {
    const isAsDocumented =
      one.documented !== undefined &&
      before === undefined &&
      signatureOf(one) === fieldsBefore.get(one) &&
      (inLogin.includes(one) ? one.documented.body !== undefined : !addsToDocument(one));
    return (
      (isAsDocumented ? originalEntry(api!.document, one.f) : undefined) ??
      entryOf(inLogin.includes(one) ? asLogIn(one, login!) : one)
    );
  };
  const unwritten: FoundLink[] = [];
  if (writesFile) {
    if (before === undefined) document.setComponents(Object(api?.document).components);
    const updated = listed.filter(
      (one) =>
        before === undefined ||
        one.documented === undefined ||
        document.wasStuck(one.f) ||
        (one.outcome === "works" && addsToDocument(one)),
    );
    for (const { f } of obsolete) document.remove(f);
    for (const one of updated) document.set(one.f, entryFor(one));
    // The project's own links name their targets by an operationId or a path that the copy may not have.
    if (before === undefined) for (const link of api?.links ?? []) document.setLink(link);
    for (const link of links.filter(({ consumer, isGuessable }) => !isGuessable || updated.includes(consumer))) {
      const { status } = link.origin.exchange;
      const ends = { producer: link.producer.f, consumer: link.consumer.f };
      const isWritten = document.setLink({ ...ends, status: String(status), name: nameOf(link), definition: definitionOf(link) });
      if (!isWritten && !link.isGuessable) unwritten.push(link);
    }
  }
  const text = writesFile ? String(document) : undefined;
  if (text !== undefined && text !== before) writeUserFile(join(project, file), text);

  const inDocument: Parameters<typeof stuckWrites>[2]["inDocument"] = ({ f }, field) => {
    const path = writesFile ? file : posix.join(folder, source!);
    if (!writesFile && source!.startsWith("/")) return `the document that the app serves at ${source}`;
    const line = lineOf(text ?? readFileSync(join(project, path), "utf8"), f, field);
    return line === undefined ? path : `${path}:${line}`;
  };
  const unsearched = tested.filter(
    (one) =>
      explorer.cutShort !== undefined &&
      !isRead(one) &&
      one.outcome !== "works" &&
      one.skipped === undefined &&
      !explorer.hasSearched(one),
  );
  const earlyEnd = explorer.cutShort === undefined ? [] : [`learning ended early: ${explorer.cutShort}`];
  // More time is then the least likely remedy.
  const hasSearchedAll = explorer.cutShort === timeWasUp && explorer.endedBefore === "last-round" && unsearched.length === 0;
  const skipped = tested.filter((one) => one.skipped !== undefined && !isRead(one));
  const leftOut = tested.filter(
    (one) => one.skipped !== undefined && one.skipped !== unsupportedBody && one.endsServer !== true && listed.includes(one),
  );
  const isInDocument = (one: Operation): boolean => (writesFile ? listed.includes(one) : one.documented !== undefined);
  const writes = existing.filter((one) => !isRead(one));
  return {
    openapi: writesFile ? own : source,
    skip: leftOut.map(({ f }) => f),
    files: text !== undefined && text !== before ? [file] : [],
    fields: needsLogin ? loginText(login) : "",
    found: [
      [
        summaryOf(tested, host.hasDatabase),
        ...listOf(
          "the search also counts the log-in",
          writes.filter((one) => inLogin.includes(one) && isInDocument(one)),
        ),
        ...listOf(
          "the search does not count",
          writes.filter((one) => tested.includes(one) && (leftOut.includes(one) || !isInDocument(one))),
        ),
      ].join("\n"),
      ...(login === undefined ? [] : [accountOf(login)]),
      ...listOf("in the document, but not served by the app", unserved),
      ...listOf(
        "left out, because the same route is tested under another path",
        duplicates.filter((one) => !isRead(one)),
      ),
      ...skipped.map(({ f, skipped: why, endsServer }) =>
        endsServer === true ? `${f} was not learned, as ${why}` : `${f} is left out, as ${why}`,
      ),
    ],
    droppedReads: stuckReads(
      tested.filter((one) => one.documented === undefined),
      writesFile ? file : "your OpenAPI document",
    ),
    endedBefore: explorer.endedBefore,
    needsTime:
      explorer.cutShort === timeWasUp && unsearched.length > tested.filter((one) => isWorking(one) && !isRead(one)).length,
    writeCount: writes.length,
    hasWorkingWrite: tested.some((one) => isWorking(one) && !isRead(one)),
    working: tested.filter(isWorking).map(({ f }) => f),
    hasServerErrors: tested.some(
      (one) =>
        !isRead(one) && one.outcome !== "works" && one.last !== undefined && (one.last.status >= 500 || one.last.status === 0),
    ),
    needed: [
      ...(hasSearchedAll ? [] : earlyEnd),
      ...listOf("not learned yet", unsearched),
      ...stuckWrites(
        tested.filter((one) => !unsearched.includes(one)),
        hasLogin || login !== undefined,
        { appFile: `${folder}/${name}.app.ts`, inDocument },
      ),
      ...unwritten.map(
        ({ producer, consumer, input, origin }) =>
          `${consumer.f} needs a link from ${producer.f}, which you have edited\nedit ${inDocument(producer, undefined)}: add a link that gives ${input.path.join(".")} the value ${expressionOf(origin)} (docs/guides/api-races.md#links)`,
      ),
      ...(hasSearchedAll ? earlyEnd : []),
    ],
  };
}

const unsupportedBody = "its body is neither JSON nor a form";

/** Changes when a field is added to what the document states, or when one that would lock the user out is dropped. */
function signatureOf(operation: Operation): string {
  return JSON.stringify(
    sentFieldsOf(operation)
      .filter((field) => field.declared?.type === undefined || isPassword(field) || isIdentity(field))
      .map(({ place }) => place)
      .filter(([root]) => root !== "path"),
  );
}

function listOf(heading: string, operations: readonly Operation[]): string[] {
  const shown = operations.slice(0, 5).map(({ f }) => f);
  const more = operations.length > shown.length ? `, and ${operations.length - shown.length} more` : "";
  return shown.length === 0 ? [] : [`${heading}: ${shown.join(", ")}${more}`];
}

/** Pages are compared only where the app has no reads that return data. */
function isUsefulRead(read: Operation, all: readonly Operation[]): boolean {
  const returnsData = ({ outcome, last }: Operation): boolean => outcome === "works" && typeof last?.response?.body === "object";
  return (
    read.outcome === "works" &&
    (returnsData(read) || !all.some((one) => isRead(one) && returnsData(one)) || !/^\s*</.test(String(read.last?.response?.body)))
  );
}

/** The log-in operation with the fields that the log-in sends. */
function asLogIn(operation: Operation, { steps }: Login): Operation {
  const { body, form } = steps.find((step) => step.operation === operation)!.requests[0]!;
  for (const field of fieldsOf(operation)) {
    const value = field.place.slice(1).reduce<unknown>((at, key) => Reflect.get(Object(at), key), body ?? form);
    if (value === undefined) field.choice = omit;
    else if (isLeaf(field) && field.declared?.const === undefined)
      [field.choice, field.isRequired] = [generated({ type: "string" }), true];
  }
  const { last: _, ...rest } = operation;
  return rest;
}

function summaryOf(operations: readonly Operation[], hasDatabase: boolean): string {
  const [reads, writes] = [operations.filter(isRead), operations.filter((one) => !isRead(one))];
  const working = (all: readonly Operation[]): number => all.filter(isWorking).length;
  const effect = hasDatabase ? "changed a store" : "succeeded (the app uses no database, so only their status was checked)";
  return `requests: ${working(writes)} of ${count(writes.length, "write")} ${effect}, and ${working(reads)} of ${count(reads.length, "read")} succeeded`;
}

function accountOf(login: Login): string {
  const { steps, token } = login;
  const operations = steps.flatMap(({ operation }) => operation?.f ?? []).join(", then ");
  const comments = commentsOf(login)
    .map((comment) => `\n${comment}`)
    .join("");
  return `account: ${operations}, with ${token === undefined ? "a cookie" : `a token in the header ${token.header}`}${comments}`;
}
