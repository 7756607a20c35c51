import type nodeCrypto from "node:crypto";
import { promisify } from "node:util";
import { describe, expect, it } from "vitest";
import { expectAsInNode, hostedResult, type Probe } from "../testing/twin.ts";

const data = Buffer.from("handshake");

describe("as in Node", () => {
  it.each<[string, Probe]>([
    [
      "X25519 keys agree on a secret",
      async ({ require }) => {
        const { generateKeyPair, generateKeyPairSync, diffieHellman } = require<typeof nodeCrypto>("node:crypto");
        const [a, b] = [generateKeyPairSync("x25519"), await promisify(generateKeyPair)("x25519", undefined)];
        const secret = diffieHellman({ privateKey: a.privateKey, publicKey: b.publicKey });
        const bytes = a.privateKey.export({ type: "pkcs8", format: "der" }).subarray(-32);
        const isSame = secret.equals(diffieHellman({ privateKey: b.privateKey, publicKey: a.publicKey }));
        return [isSame, a.publicKey.equals(b.publicKey), b.publicKey.asymmetricKeyType, bytes[0]! & 7, bytes[31]! >> 6];
      },
    ],
    [
      "Ed25519 keys come encoded, sign and verify",
      async ({ require }) => {
        const { generateKeyPair, sign, verify } = require<typeof nodeCrypto>("node:crypto");
        const options = { publicKeyEncoding: { type: "spki", format: "pem" }, privateKeyEncoding: { format: "jwk" } };
        const [open, secret] = await new Promise<[string, object]>((resolve) =>
          generateKeyPair("ed25519", options as never, (_, ...keys) => resolve(keys as never)),
        );
        const signature = sign(null, data, { key: secret, format: "jwk" } as never);
        const verdicts = [data, Buffer.from("other")].map((text) => verify(null, text, open, signature));
        return [open.slice(0, 43), open.length, Object.keys(secret).sort(), verdicts];
      },
    ],
    [
      "Web Crypto generates, uses and protects such keys",
      async ({ crypto: { subtle } }) => {
        const generate = async (name: string, ...usages: string[]) =>
          (await subtle.generateKey({ name }, false, usages as never)) as nodeCrypto.webcrypto.CryptoKeyPair;
        const [a, b, signer] = [
          await generate("X25519", "deriveBits"),
          await generate("x25519", "deriveBits"),
          await generate("Ed25519", "sign", "verify"),
        ];
        const derive = async (own: typeof a, other: typeof a) =>
          Buffer.from(await subtle.deriveBits({ name: "X25519", public: other.publicKey }, own.privateKey, 256));
        return [
          (await derive(a, b)).equals(await derive(b, a)),
          await subtle.verify("Ed25519", signer.publicKey, await subtle.sign("Ed25519", signer.privateKey, data), data),
          [b.publicKey, b.privateKey, signer.publicKey, signer.privateKey].map((key) => [
            key.type,
            key.algorithm,
            key.usages,
            key.extractable,
          ]),
          await generate("X25519", "sign").catch((error: Error) => error.name),
        ];
      },
    ],
  ])("%s", (_, probe) => expectAsInNode(probe));
});

it.each<[string, Probe]>([
  [
    "node:crypto",
    ({ require }) => require<typeof nodeCrypto>("node:crypto").generateKeyPairSync("x25519").publicKey.export({ format: "jwk" }),
  ],
  [
    "Web Crypto",
    async ({ crypto: { subtle } }) =>
      subtle.exportKey("jwk", Object(await subtle.generateKey("Ed25519", true, ["sign"])).privateKey),
  ],
])("a key of %s follows from the seed", async (_, probe) => {
  expect(await hostedResult(probe, 1)).toBe(await hostedResult(probe, 1));
  expect(await hostedResult(probe, 1)).not.toBe(await hostedResult(probe, 2));
});

it("other types of keys are refused by name", async () => {
  const probe: Probe = ({ require }) =>
    require<typeof nodeCrypto>("node:crypto").generateKeyPairSync("rsa", { modulusLength: 512 });
  expect(await hostedResult(probe)).toContain("crypto.generateKeyPairSync for rsa needs real randomness");
});
