/** `smtp()` as a service: an SMTP server (RFC 5321) that accepts any credentials and any message, and delivers nothing. */

import type { Socket } from "node:net";
import PostalMime from "postal-mime";
import { smtpPorts } from "../../common/hosts.ts";
import { builtinOf, serveRecord } from "../../common/stub-record.ts";
import type { AppProcess } from "../../nodejs/app-process.ts";
import type { Service } from "../../simulated-databases/service.ts";

interface MailText {
  readonly subject: string;
  /** The plain text, and then the HTML. Attachments are left out. */
  readonly text: string;
}

interface Mail extends MailText {
  readonly from: string;
  readonly to: readonly string[];
}

export const smtpService: Service<object, null> = {
  build: async () => ({ built: null }),
  load: () => ({ start: (proc) => void startSmtp(proc) }),
};

function startSmtp(proc: AppProcess): void {
  serveSmtp(proc, true, ({ to, subject }) => proc.host.state(`accepts mail to ${to.join(", ")}`, { subject }));
}

/** `offersTls`: only for simulated clients, whose TLS does not encrypt. */
export function serveSmtp(proc: Pick<AppProcess, "globals">, offersTls: boolean, onMail: (mail: Mail) => void): void {
  const mails: Mail[] = [];
  const accept = (mail: Mail): void => {
    mails.push(mail);
    onMail(mail);
  };
  for (const port of smtpPorts)
    builtinOf(proc, "net")
      .createServer((socket) => converse(socket, offersTls, accept))
      .listen(port);
  serveRecord(proc, "/messages", mails);
}

/** `raw` has one character for each byte. The promise needs only microtasks, so it takes no virtual time. */
export async function decodeMail(raw: string): Promise<MailText> {
  // The text of a forwarded message would have its date in the locale of the machine.
  const { subject = "", text, html } = await PostalMime.parse(Buffer.from(raw, "latin1"), { forceRfc822Attachments: true });
  return { subject, text: [text, html].flatMap((part) => part?.replaceAll("\r\n", "\n").trimEnd() ?? []).join("\n") };
}

function converse(socket: Socket, offersTls: boolean, accept: (mail: Mail) => void): void {
  let envelope: { readonly from: string; readonly to: string[] } | undefined;
  /** The lines of the message, while DATA is being read. */
  let data: string[] | undefined;
  /** The replies to the lines of an AUTH exchange that are still to come. */
  let challenges: string[] = [];
  let isSecure = false;

  const replyTo = async (line: string): Promise<string | undefined> => {
    if (data !== undefined) {
      if (line !== ".") return void data.push(line.replace(/^\./, ""));
      const [addresses, raw] = [envelope!, `${data.join("\r\n")}\r\n`];
      [envelope, data] = [undefined, undefined];
      accept({ ...addresses, ...(await decodeMail(raw)) });
      return "250 accepted";
    }
    if (challenges.length > 0) return challenges.shift();
    const [verb = "", mechanism = "", initial] = line.toUpperCase().split(" ");
    const address = /<([^>]*)>/.exec(line)?.[1] ?? line.replace(/^[^:]*:\s*/, "");
    switch (verb) {
      case "EHLO":
        return `250-seedquake\r\n${isSecure || !offersTls ? "" : "250-STARTTLS\r\n"}250-8BITMIME\r\n250-SMTPUTF8\r\n250 AUTH PLAIN LOGIN`;
      // Simulated TLS does not encrypt, so the conversation simply goes on.
      case "STARTTLS":
        isSecure = true;
        return offersTls ? "220 ready" : "454 TLS is not available in live runs; turn it off in the app";
      case "AUTH": {
        const prompts = mechanism === "LOGIN" ? ["334 VXNlcm5hbWU6", "334 UGFzc3dvcmQ6"] : ["334 "];
        challenges = [...prompts.slice(initial === undefined ? 0 : 1), "235 authenticated"];
        return challenges.shift();
      }
      case "MAIL":
        envelope = { from: address, to: [] };
        return "250 ok";
      case "RCPT":
        envelope?.to.push(address);
        return envelope === undefined ? "503 send MAIL first" : "250 ok";
      case "DATA":
        if (envelope === undefined || envelope.to.length === 0) return "503 send RCPT first";
        data = [];
        return "354 end with a line of one dot";
      case "RSET":
        envelope = undefined;
        return "250 ok";
      case "HELO":
      case "NOOP":
        return "250 ok";
      case "QUIT":
        return "221 bye";
      default:
        return "502 not implemented";
    }
  };

  const respond = async (line: string): Promise<void> => {
    const reply = socket.writableEnded ? undefined : await replyTo(line).catch((error: Error) => `554 ${error.message}`);
    if (reply?.startsWith("221") === true) socket.end(`${reply}\r\n`);
    else if (reply !== undefined) socket.write(`${reply}\r\n`);
  };
  let rest = "";
  let responded = Promise.resolve();
  socket.on("error", () => {});
  socket.on("data", (chunk: Buffer) => {
    const lines = (rest + chunk.toString("latin1")).split("\r\n");
    rest = lines.pop()!;
    for (const line of lines) responded = responded.then(() => respond(line));
  });
  socket.write("220 seedquake ESMTP\r\n");
}
