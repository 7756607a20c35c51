/** Reads the fields of a certificate that Node's X509Certificate does not show. OpenSSL has parsed the bytes before. */

import type { X509Certificate } from "node:crypto";
import { AsnConvert } from "@peculiar/asn1-schema";
import { BasicConstraints, Certificate, id_ce_basicConstraints, id_ce_keyUsage, KeyUsage, Version } from "@peculiar/asn1-x509";

export interface Extensions {
  readonly isVersion1: boolean;
  /** Undefined without the extension basicConstraints. */
  readonly isAuthority: boolean | undefined;
  /** How many intermediate certificates may follow it. */
  readonly maxPathLength: number;
  /** The first byte of the extension keyUsage, if it has that. */
  readonly keyUsage: number | undefined;
}

/** Parsing costs more than a handshake. */
const known = new WeakMap<X509Certificate, Extensions>();

export function extensionsOf(certificate: X509Certificate): Extensions {
  if (!known.has(certificate)) known.set(certificate, parseExtensions(certificate.raw));
  return known.get(certificate)!;
}

function parseExtensions(der: Buffer): Extensions {
  const { version, extensions } = AsnConvert.parse(der, Certificate).tbsCertificate;
  const [constraints, usage] = [id_ce_basicConstraints, id_ce_keyUsage].map(
    (id) => extensions?.find(({ extnID }) => extnID === id)?.extnValue,
  );
  const basic = constraints && AsnConvert.parse(constraints, BasicConstraints);
  return {
    isVersion1: version === Version.v1,
    isAuthority: basic?.cA,
    maxPathLength: basic?.pathLenConstraint ?? Number.POSITIVE_INFINITY,
    keyUsage: usage && (new Uint8Array(AsnConvert.parse(usage, KeyUsage).value)[0] ?? 0),
  };
}
