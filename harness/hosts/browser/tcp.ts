/** The machine's TCP as a page or a worker uses it. */

import type { Connection, SocketEnd, TcpStack } from "../machine/network/tcp.ts";

/** `pass` gets each call of a connection to its socket, and decides when and in which process it runs. */
export function tcpWith(tcp: TcpStack, pass: (call: () => void) => void, onOpen?: (connection: Connection) => void): TcpStack {
  const connect: TcpStack["connect"] = (peer, port, end, ...rest) => {
    const passing: SocketEnd = {
      connected: () => pass(() => end.connected()),
      data: (bytes) => pass(() => end.data(bytes)),
      ended: () => pass(() => end.ended()),
      failed: (code, during) => pass(() => end.failed(code, during)),
      drained: () => pass(() => end.drained()),
    };
    const connection = tcp.connect(peer, port, passing, ...rest);
    onOpen?.(connection);
    return connection;
  };
  return Object.assign(Object.create(tcp) as TcpStack, { connect });
}
