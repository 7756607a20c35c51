/**
 * Verifies a server's certificates by the rules of OpenSSL, whose own function reads the real clock and has no binding in Node.
 * Signatures are checked by OpenSSL. Name constraints, policies, revocation and the strength of keys are not checked.
 */

import type { X509Certificate } from "node:crypto";
import { extensionsOf } from "./extensions.ts";

/** Node's codes and messages. */
export const problems = {
  UNABLE_TO_GET_ISSUER_CERT: "unable to get issuer certificate",
  UNABLE_TO_GET_ISSUER_CERT_LOCALLY: "unable to get local issuer certificate",
  UNABLE_TO_VERIFY_LEAF_SIGNATURE: "unable to verify the first certificate",
  DEPTH_ZERO_SELF_SIGNED_CERT: "self-signed certificate",
  SELF_SIGNED_CERT_IN_CHAIN: "self-signed certificate in certificate chain",
  INVALID_PURPOSE: "unsupported certificate purpose",
  PATH_LENGTH_EXCEEDED: "path length constraint exceeded",
  CERT_SIGNATURE_FAILURE: "certificate signature failure",
  CERT_NOT_YET_VALID: "certificate is not yet valid",
  CERT_HAS_EXPIRED: "certificate has expired",
  UNSPECIFIED: "key usage does not include certificate signing",
} as const;

type Problem = keyof typeof problems;

export interface Trust {
  /** The trusted certificates that may have issued this one. */
  authoritiesFor(certificate: X509Certificate): readonly X509Certificate[];
  /** Whether a trusted certificate that is not self-signed may end a chain. */
  readonly allowsPartialChain: boolean;
}

export interface Verdict {
  /** From the server's certificate to the last issuer that was found. */
  readonly chain: readonly X509Certificate[];
  readonly problem: Problem | undefined;
}

/** Bits of keyUsage. A server needs one of digitalSignature, keyEncipherment and keyAgreement. */
const [serverUsages, signsCertificates] = [0xa8, 0x04];
/** serverAuth, and the two kinds of server-gated cryptography. */
const serverPurposes = ["1.3.6.1.5.5.7.3.1", "2.16.840.1.113730.4.1", "1.3.6.1.4.1.311.10.3.3"];

const signatures = new WeakMap<X509Certificate, WeakMap<X509Certificate, boolean>>();

function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  const known = signatures.get(certificate) ?? signatures.set(certificate, new WeakMap()).get(certificate)!;
  if (!known.has(issuer)) known.set(issuer, certificate.verify(issuer.publicKey));
  return known.get(issuer)!;
}

/** `checkIssued` also demands a key usage, which OpenSSL does not while it builds a chain. */
function isIssuedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  if (certificate.checkIssued(issuer)) return true;
  return certificate.issuer === issuer.subject && !allows(issuer, signsCertificates) && isSignedBy(certificate, issuer);
}

export const isSelfSigned = (certificate: X509Certificate): boolean => isIssuedBy(certificate, certificate);
const allows = (certificate: X509Certificate, usages: number): boolean =>
  ((extensionsOf(certificate).keyUsage ?? usages) & usages) !== 0;

function dateProblem({ validFrom, validTo }: X509Certificate, nowMs: number): Problem | undefined {
  if (nowMs < Date.parse(validFrom)) return "CERT_NOT_YET_VALID";
  return nowMs >= Date.parse(validTo) ? "CERT_HAS_EXPIRED" : undefined;
}

/** Prefers trusted issuers to those that the server has sent, and among them one that is valid now. */
function buildChain(sent: readonly X509Certificate[], trust: Trust, nowMs: number): Verdict {
  const chain = [sent[0]!];
  const isAuthority = (one: X509Certificate): boolean => trust.authoritiesFor(one).some(({ raw }) => raw.equals(one.raw));
  for (let isTrusted = false; ;) {
    const last = chain.at(-1)!;
    if (isSelfSigned(last)) {
      const problem = chain.length === 1 ? "DEPTH_ZERO_SELF_SIGNED_CERT" : "SELF_SIGNED_CERT_IN_CHAIN";
      return { chain, problem: isTrusted || isAuthority(last) ? undefined : problem };
    }
    if (trust.allowsPartialChain && isAuthority(last)) return { chain, problem: undefined };
    const issuerIn = (candidates: readonly X509Certificate[]): X509Certificate | undefined => {
      const issuers = candidates.filter((one) => !chain.includes(one) && isIssuedBy(last, one));
      return issuers.find((one) => dateProblem(one, nowMs) === undefined) ?? issuers[0];
    };
    const authority = issuerIn(trust.authoritiesFor(last));
    const issuer = authority ?? (isTrusted ? undefined : issuerIn(sent));
    if (issuer === undefined) {
      if (chain.length === 1) return { chain, problem: "UNABLE_TO_VERIFY_LEAF_SIGNATURE" };
      return { chain, problem: isTrusted ? "UNABLE_TO_GET_ISSUER_CERT" : "UNABLE_TO_GET_ISSUER_CERT_LOCALLY" };
    }
    isTrusted = authority !== undefined;
    chain.push(issuer);
  }
}

function purposeProblem(certificate: X509Certificate, depth: number, chain: readonly X509Certificate[]): Problem | undefined {
  const { isVersion1, isAuthority, keyUsage, maxPathLength } = extensionsOf(certificate);
  // Despite its name, this is the extended key usage.
  const purposes = certificate.keyUsage as readonly string[] | undefined;
  if (purposes?.some((one) => serverPurposes.includes(one)) === false) return "INVALID_PURPOSE";
  if (depth === 0) return allows(certificate, serverUsages) ? undefined : "INVALID_PURPOSE";
  if (depth - 1 > maxPathLength) return "PATH_LENGTH_EXCEEDED";
  const isOldRoot = depth === chain.length - 1 && (keyUsage !== undefined || (isVersion1 && isSelfSigned(certificate)));
  return (isAuthority ?? isOldRoot) && allows(certificate, signsCertificates) ? undefined : "INVALID_PURPOSE";
}

function signatureProblem(certificate: X509Certificate, issuer: X509Certificate | undefined): Problem | undefined {
  if (issuer === undefined) return undefined;
  if (!isSignedBy(certificate, issuer)) return "CERT_SIGNATURE_FAILURE";
  return allows(issuer, signsCertificates) ? undefined : "UNSPECIFIED";
}

/** `sent`: at least one. Node lets OpenSSL go on after a problem, and reports the last, so the order of the checks matters. */
export function verifyChain(sent: readonly X509Certificate[], trust: Trust, nowMs: number): Verdict {
  const { chain, problem } = buildChain(sent, trust, nowMs);
  const isAlone = problem === "UNABLE_TO_VERIFY_LEAF_SIGNATURE";
  const purposes = chain.map(purposeProblem);
  const found = isAlone ? [...purposes, problem] : [problem, ...purposes];
  // OpenSSL skips the last certificate of an incomplete chain.
  const skipsLast = problem === "UNABLE_TO_GET_ISSUER_CERT" || problem === "UNABLE_TO_GET_ISSUER_CERT_LOCALLY";
  for (let depth = chain.length - (skipsLast ? 2 : 1); depth >= 0; depth--)
    found.push(signatureProblem(chain[depth]!, chain[depth + 1]), dateProblem(chain[depth]!, nowMs));
  return { chain, problem: found.findLast((one) => one !== undefined) };
}
