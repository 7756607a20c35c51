/** The TCP segments and UDP datagrams that simulated machines exchange. */

/**
 * A TCP segment. `c` identifies the connection: a number that the client generated, negated from server to client. `n`
 * numbers the data and `end` segments of one direction from 0; that of a reset counts the segments sent before it. `ack` counts those
 * received from the other direction, and `read` the bytes of them that the program has taken.
 * A side with a small buffer asks for an acknowledgement at once with `wantsAck`, or tells how many unread bytes it holds with `window`.
 * `type` is the name in reports and searches; for data it describes the payload ("POST /notes").
 */
export type Segment = { readonly type: string; readonly c: number } & (
  | { readonly kind: "connect"; readonly port: number; readonly local: number; readonly address?: string }
  | { readonly kind: "accept" }
  | { readonly kind: "data"; readonly n: number; readonly bytes: string; readonly ack: number; readonly wantsAck?: true }
  | { readonly kind: "end"; readonly n: number; readonly ack: number }
  | { readonly kind: "ack"; readonly ack: number; readonly read?: number; readonly window?: number }
  | { readonly kind: "reset"; readonly refused?: true; readonly n?: number }
  | Datagram
);

export const datagramType = "UDP";
export const icmpType = "ICMP";

/** A UDP datagram from the port `local` to `port`, or an ICMP message with the ports 0. It belongs to no connection, and `n` only identifies it in the trace. */
export interface Datagram {
  readonly kind: "datagram";
  readonly type: typeof datagramType | typeof icmpType;
  readonly c: 0;
  readonly n: number;
  readonly port: number;
  readonly local: number;
  readonly isLoopback?: true;
  /** Its sender is connected, and is told if no socket takes it. */
  readonly wantsRefusal?: true;
  /** It has no data, and stands for ICMP's "port unreachable". */
  readonly isRefusal?: true;
  /** One character for each byte. */
  readonly bytes: string;
}
