/** The errors of a TLS connection, with the reasons and codes that Node gets from OpenSSL 3.0. */

export class TlsError extends Error {
  /** Such as ERR_SSL_TLSV1_ALERT_UNKNOWN_CA. */
  readonly code: string;
  readonly library = "SSL routines";
  readonly reason: string;

  constructor(reason: string, explanation: string) {
    super(`${reason}: ${explanation}`);
    this.code = `ERR_SSL_${reason.toUpperCase().replaceAll(" ", "_")}`;
    this.reason = reason;
  }
}

const refusedCertificate = "the server has refused the client's certificate";

const alerts: Readonly<Record<number, readonly [reason: string, explanation?: string]>> = {
  10: ["sslv3 alert unexpected message"],
  20: ["sslv3 alert bad record mac"],
  22: ["tlsv1 alert record overflow"],
  40: [
    "sslv3 alert handshake failure",
    "the server requires a client certificate, or has no cipher suite with ECDHE and AES-GCM or ChaCha20",
  ],
  42: ["sslv3 alert bad certificate", `${refusedCertificate}, or requires one`],
  43: ["sslv3 alert unsupported certificate", refusedCertificate],
  44: ["sslv3 alert certificate revoked", refusedCertificate],
  45: ["sslv3 alert certificate expired", refusedCertificate],
  46: ["sslv3 alert certificate unknown", refusedCertificate],
  47: ["sslv3 alert illegal parameter"],
  48: ["tlsv1 alert unknown ca", "the server does not trust the issuer of the client's certificate"],
  49: ["tlsv1 alert access denied"],
  50: ["tlsv1 alert decode error"],
  51: ["tlsv1 alert decrypt error"],
  70: ["tlsv1 alert protocol version", "the server accepts no version of TLS that the client has offered"],
  71: ["tlsv1 alert insufficient security"],
  80: ["tlsv1 alert internal error"],
  109: ["tlsv13 alert missing extension"],
  110: ["tlsv1 unsupported extension"],
  112: ["tlsv1 unrecognized name", "the server has no certificate for this name"],
  116: ["tlsv13 alert certificate required", "the server requires a client certificate"],
  120: ["tlsv1 alert no application protocol", "the server accepts no protocol that the client has offered by ALPN"],
};

export function alertError(alert: number): TlsError {
  const [reason, explanation = "the server has ended the connection"] = alerts[alert] ?? [`alert ${alert}`];
  return new TlsError(reason, explanation);
}

/** `failure`: the name of an error of rustls. */
export function failureError(failure: string): TlsError {
  if (/InvalidContentType|UnknownProtocolVersion/.test(failure))
    return new TlsError("wrong version number", "the server's response is not TLS");
  if (/ServerDoesNotSupportTls12Or13|ServerTlsVersionIsDisabled/.test(failure))
    return new TlsError("unsupported protocol", "the server has chosen a version of TLS that the client has not offered");
  if (failure === "DecryptError") return new TlsError("decryption failed or bad record mac", "a record is damaged");
  if (failure.includes("BadSignature"))
    return new TlsError("bad signature", "the server's key is not the one in its certificate");
  return new TlsError("protocol error", failure);
}
