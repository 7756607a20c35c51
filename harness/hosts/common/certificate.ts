/** Issues X.509 certificates, which node:crypto can only read. */

import { createPublicKey, type KeyObject, sign, X509Certificate } from "node:crypto";
import { AsnConvert, OctetString } from "@peculiar/asn1-schema";
import * as x509 from "@peculiar/asn1-x509";

/** The subject or the issuer of a certificate. The key is a private RSA or EC key. */
export interface Party {
  readonly name: string;
  readonly key: KeyObject;
}

/** `value` is an object of one of the classes in @peculiar/asn1-x509. */
export type Extension = readonly [id: string, value: object, isCritical?: boolean];

const ids = { commonName: "2.5.4.3", sha256WithRsa: "1.2.840.113549.1.1.11", ecdsaWithSha256: "1.2.840.10045.4.3.2" };

function nameOf({ name }: Party): x509.Name {
  const value = new x509.AttributeValue({ utf8String: name });
  return new x509.Name([new x509.RelativeDistinguishedName([new x509.AttributeTypeAndValue({ type: ids.commonName, value })])]);
}

const encodeExtension = ([extnID, value, critical = false]: Extension): x509.Extension =>
  new x509.Extension({ extnID, critical, extnValue: new OctetString(AsnConvert.serialize(value)) });

/** Returns PEM that is valid on every `date` of a scenario. `serial` is below 128. With an RSA issuer, the result is always the same. */
export function issueCertificate(subject: Party, issuer: Party, serial: number, extensions: readonly Extension[] = []): string {
  const isRsa = issuer.key.asymmetricKeyType === "rsa";
  const signatureAlgorithm = new x509.AlgorithmIdentifier(
    isRsa ? { algorithm: ids.sha256WithRsa, parameters: null } : { algorithm: ids.ecdsaWithSha256 },
  );
  const publicKey = createPublicKey(subject.key).export({ type: "spki", format: "der" });
  const tbsCertificate = new x509.TBSCertificate({
    version: x509.Version.v3,
    serialNumber: Uint8Array.of(serial).buffer,
    signature: signatureAlgorithm,
    issuer: nameOf(issuer),
    validity: new x509.Validity({ notBefore: new Date("1975-01-01"), notAfter: new Date("2225-01-01") }),
    subject: nameOf(subject),
    subjectPublicKeyInfo: AsnConvert.parse(publicKey, x509.SubjectPublicKeyInfo),
    ...(extensions.length > 0 && { extensions: new x509.Extensions(extensions.map(encodeExtension)) }),
  });
  const signatureValue = Uint8Array.from(sign("sha256", Buffer.from(AsnConvert.serialize(tbsCertificate)), issuer.key)).buffer;
  const certificate = new x509.Certificate({ tbsCertificate, signatureAlgorithm, signatureValue });
  return new X509Certificate(Buffer.from(AsnConvert.serialize(certificate))).toString();
}
