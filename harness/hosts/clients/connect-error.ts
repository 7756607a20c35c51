/** A problem of a connection string. The message follows the name of the key `connect`, and has no part of a credential. */
export class ConnectError extends Error {}
