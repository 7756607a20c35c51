/** `httpStub()` as a service: it stands in for outside HTTP services, records every request, and states its effects as facts. */

import { type EffectRoutes, effectOf, type StubFaults } from "../../../sim/servers/stubs.ts";
import type { HttpStubOptions } from "../../common/define.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import { noteInvented } from "../../nodejs/diagnostics/invented.ts";
import { BundleError } from "../../nodejs/modules/bundle.ts";
import type { Service, Site } from "../../simulated-databases/service.ts";
import { Effects, fieldsInPath, fieldsInQuery, fieldsOf, withStars } from "./effects.ts";
import { type Responses, type StubHooks, serveHttpStub } from "./http-stub-server.ts";

interface BuiltStub {
  readonly responses: Responses;
  readonly effects: EffectRoutes;
  /** The same with their named segments, as the user has written them. */
  readonly routes: EffectRoutes;
  /** In lower case. */
  readonly keyHeader: string;
}

const routeForm = /^[A-Z]+ \/\S*$/;

const isObject = (value: unknown): boolean => typeof value === "object" && value !== null && !Array.isArray(value);

export const httpStubService: Service<HttpStubOptions, BuiltStub> = {
  async build(options, site) {
    const routes = checkEffects(options, site);
    const effects = Object.fromEntries(Object.entries(routes).map(([name, route]) => [name, withStars(route)]));
    const responses = checkResponses(options.responses, site.app, site.role);
    return { built: { responses, effects, routes, keyHeader: keyHeaderOf(options, site) }, effects };
  },
  load: (built) => ({ start: (proc, _isPromoted, faults) => void startHttpStub(proc, built, faults) }),
};

/** Checks the options of a stub that is a real process. @throws BundleError */
export function checkLiveStub({ responses, effects }: HttpStubOptions, app: string, role: string): void {
  checkResponses(responses, app, role);
  if (effects !== undefined)
    throw new BundleError(
      `${app}: the role ${role} has \`effects\`, which only the simulation records; remove them, or run without --live`,
    );
}

/** @throws BundleError */
function checkResponses(given: Responses | undefined, app: string, role: string): Responses {
  const responses = given === undefined ? {} : given;
  const wrong = isObject(responses) ? Object.keys(responses).find((key) => !routeForm.test(key)) : responses;
  if (wrong === undefined) return responses;
  throw new BundleError(
    `${app}: expected a method and a path as each key of \`responses\` of the role ${role}, found ${JSON.stringify(wrong)}; write it as in { "POST /v1/charges": { id: "ch_1" } }`,
  );
}

/** @throws BundleError */
function checkEffects({ effects = {} }: HttpStubOptions, { app, role }: Site): EffectRoutes {
  const routes = isObject(effects) ? Object.values(effects).map((route) => withStars(String(route))) : [];
  const isWrong = ([name, route]: [string, string], i: number): boolean =>
    !/^[A-Za-z][\w-]*$/.test(name) || typeof route !== "string" || !routeForm.test(route) || routes.indexOf(withStars(route)) < i;
  const wrong = isObject(effects) ? Object.entries(effects).filter(isWrong) : undefined;
  if (wrong?.length === 0) return effects;
  throw new BundleError(
    `${app}: expected one-word names, each with a method and a path of its own, as \`effects\` of the role ${role}, found ${JSON.stringify(wrong === undefined ? effects : Object.fromEntries(wrong))}; write it as in { charged: "POST /charges" }`,
  );
}

/** @throws BundleError */
function keyHeaderOf({ idempotencyHeader: name = "Idempotency-Key" }: HttpStubOptions, { app, role }: Site): string {
  if (typeof name === "string" && /^[\w-]+$/.test(name)) return name.toLowerCase();
  throw new BundleError(
    `${app}: expected the name of a header as \`idempotencyHeader\` of the role ${role}, found ${JSON.stringify(name)}; write it as in "PayPal-Request-Id"`,
  );
}

function startHttpStub(proc: AppProcess, built: BuiltStub, faults?: StubFaults): void {
  const { responses, routes, keyHeader } = built;
  const { host } = proc;
  const effects = new Effects({
    recordFact: (name, data) => host.stateDeclared(name, data),
    takeFault: (effect) => faults?.take(host.id, effect),
    after: (ms, run) => void proc.after(ms, run),
  });
  const handleEffect: StubHooks["handleEffect"] = (
    { name, message: { method, url, headers }, body, address, response },
    responder,
  ) => {
    const effect = effectOf(built.effects, name);
    if (effect === undefined) return false;
    const [caller, key] = [host.resolve(address), headers[keyHeader]];
    const source = { ...(caller && { caller }), ...(key && { idempotencyKey: String(key) }) };
    const fields = {
      ...fieldsInQuery(url ?? ""),
      ...fieldsOf(headers["content-type"] ?? "", body),
      ...fieldsInPath(routes[effect]!, name),
    };
    effects.handle({ effect, host: headers.host ?? "", target: `${method} ${url}`, fields, response, ...source }, responder);
    return true;
  };
  const onDefault: StubHooks["onDefault"] = (sentence, address) => noteInvented({ address, atMs: host.now(), sentence });
  serveHttpStub(proc, host.id, responses, { onDefault, handleEffect });
}
