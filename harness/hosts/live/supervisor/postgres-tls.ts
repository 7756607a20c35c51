/** Terminates TLS for PostgreSQL clients, so that `sslmode=require` works and the proxy still sees every statement. */

import { generateKeyPairSync } from "node:crypto";
import type { Socket } from "node:net";
import { createSecureContext, type SecureContext, TLSSocket } from "node:tls";
import { issueCertificate } from "../../common/certificate.ts";

/** The SSLRequest message. A client sends nothing more until it has the response. */
const tlsRequest = Buffer.from([0, 0, 0, 8, 4, 210, 22, 47]);
/** PostgreSQL refuses a longer one. */
const maxStartupBytes = 10_000;
let context: SecureContext | undefined;

/** Calls `use` with the connection as plain text, once the client has sent its first message. */
export function acceptPostgresTls(socket: Socket, use: (plain: Socket) => void): void {
  let first = Buffer.alloc(0);
  const onReadable = (): void => {
    first = Buffer.concat([first, (socket.read() as Buffer | null) ?? Buffer.alloc(0)]);
    // A startup message is rewritten as one chunk, so it must be whole.
    if (first.length < 4 || first.length < Math.min(first.readUInt32BE(0), maxStartupBytes)) return;
    socket.off("readable", onReadable).off("end", onEnd);
    if (!first.equals(tlsRequest)) {
      socket.unshift(first);
      use(socket);
      return;
    }
    context ??= createSecureContext(selfSigned());
    socket.write("S");
    use(new TLSSocket(socket, { isServer: true, secureContext: context }));
  };
  const onEnd = (): void => void socket.destroy();
  socket.on("readable", onReadable).on("end", onEnd).on("error", onEnd);
}

function selfSigned(): { readonly key: string; readonly cert: string } {
  const proxy = { name: "seedquake", key: generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey };
  return { key: proxy.key.export({ type: "pkcs8", format: "pem" }) as string, cert: issueCertificate(proxy, proxy, 1) };
}
