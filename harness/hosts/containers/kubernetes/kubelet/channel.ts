/** Carries the request of a probe, in plain text or through TLS. Like the kubelet, it verifies no certificate. */

import { TlsClient } from "../../../machine/tls/client.ts";
import type { TlsEngine } from "../../../machine/tls/engine.ts";

/** The two directions of a connection, in plain text. */
export interface Channel {
  /** Returns the bytes for the server. */
  open(request: Buffer): Buffer;
  receive(bytes: Buffer): { readonly data: Buffer; readonly outgoing?: Buffer; readonly error?: Error | undefined };
  release(): void;
}

export const plainChannel: Channel = { open: (request) => request, receive: (data) => ({ data }), release() {} };

export function secureChannel(engine: TlsEngine): Channel {
  const client = new TlsClient(engine);
  return {
    open: (request) => Buffer.concat([client.start().outgoing, client.send(request)]),
    receive: (bytes) => client.receive(bytes),
    release: () => client.release(),
  };
}
