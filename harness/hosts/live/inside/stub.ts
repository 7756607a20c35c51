/** The process of a role that is `httpStub()` or `smtp()`. Its arguments are the URL of the app's file and the role. */

import { serveHttpStub } from "../../apps/stubs/http-stub-server.ts";
import { serveSmtp } from "../../apps/stubs/smtp.ts";
import type { App, HttpStubOptions, ServiceRole } from "../../common/define.ts";
import { logDefaultResponse } from "../stubs.ts";
import type { Whereabouts } from "./routes.ts";

const [bundle, role] = process.argv.slice(2) as [string, string];
const { id, routes } = JSON.parse(process.env["SEEDQUAKE_NODE"]!) as Whereabouts;
const proc = { globals: { process } };

void import(bundle).then(({ default: app }: { readonly default: App }) => {
  const { service, options } = app.roles[role] as ServiceRole;
  if (service === "smtp") serveSmtp(proc, false, ({ to }) => console.log(`accepts mail to ${to.join(", ")}`));
  else
    serveHttpStub(proc, id, (options as HttpStubOptions).responses ?? {}, {
      onDefault: (sentence) => logDefaultResponse(routes, sentence),
    });
});
