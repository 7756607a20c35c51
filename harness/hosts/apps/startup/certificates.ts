/** Explains a certificate that is not yet valid on the simulated date, for which a correct server would otherwise be blamed. */

import { X509Certificate } from "node:crypto";
import { nothingSucceeded } from "../../../check/checkers/liveness.ts";
import { wallClockAtStartUs } from "../../../sim/index.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import { home } from "../../machine/disk/folders.ts";
import type { Image } from "../../machine/disk/image.ts";
import type { MachineOptions } from "../../machine/options.ts";
import { recordLimit } from "../../nodejs/diagnostics/limits.ts";
import { noticeLater } from "../../nodejs/diagnostics/notices.ts";

const dayMs = 86_400_000;
const pemCertificate = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** How Go refuses such a certificate, which may also be compiled into the program. */
const goRefusal = /certificate has expired or is not yet valid: current time \S+ is before ([\dT:-]+Z)/;

/** When the last of the certificates in a file becomes valid, in ms since 1970, or -Infinity. By the file's contents. */
const knownFiles = new WeakMap<Buffer, number>();

function validFromMs(contents: Buffer): number {
  let fromMs = knownFiles.get(contents);
  if (fromMs !== undefined) return fromMs;
  fromMs = Number.NEGATIVE_INFINITY;
  const text = contents.includes("-----BEGIN CERTIFICATE-----") ? contents.toString("latin1") : "";
  for (const [pem] of text.matchAll(pemCertificate)) {
    try {
      fromMs = Math.max(fromMs, Date.parse(new X509Certificate(pem).validFrom));
    } catch {
      // The program will report a damaged certificate itself.
    }
  }
  knownFiles.set(contents, fromMs);
  return fromMs;
}

const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);

/** Warns when the process reads or refuses such a certificate. A run in which no operation succeeds then has no verdict. */
export function watchCertificates(
  { role, epochMs }: Pick<MachineContext, "role" | "epochMs">,
  image: Image,
): Pick<MachineOptions, "onFileAccess" | "onPrint"> {
  const startMs = epochMs + wallClockAtStartUs / 1_000;
  const report = (certificate: string, fromMs: number): void => {
    const sentence = (): string =>
      `${certificate} is not valid until ${dayOf(fromMs)}, and the simulated date is ${dayOf(startMs)}; write "date: ${dayOf(fromMs + dayMs)}" in the scenario`;
    noticeLater("possible-cause", `${certificate} ${startMs}`, sentence);
    recordLimit(certificate, { sentence, matters: nothingSucceeded });
  };
  let hasReadOne = false;
  return {
    onFileAccess(path, how) {
      const contents = how === "reads" ? image.contents.get(path) : undefined;
      if (contents === undefined || validFromMs(contents) <= startMs) return;
      hasReadOne = true;
      report(`the certificate in ${path.replace(`${home}/`, "")}`, validFromMs(contents));
    },
    onPrint(_masked, line) {
      const from = hasReadOne ? undefined : goRefusal.exec(line)?.[1];
      // One that a node has created during the run is refused because the clocks differ, as it would be in production.
      if (from !== undefined && Date.parse(from) > startMs + dayMs)
        report(`a certificate that ${role} has refused`, Date.parse(from));
    },
  };
}
