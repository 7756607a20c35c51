import { constants, generateKeyPairSync, privateDecrypt } from "node:crypto";
import { describe, expect, it } from "vitest";
import { encryptWith } from "./rsa.ts";

const { publicKey, privateKey } = generateKeyPairSync("rsa", { modulusLength: 1_024 });
const pem = publicKey.export({ type: "spki", format: "pem" });
const filled = (byte: number) => (size: number) => Buffer.alloc(size, byte);

describe("RSA encryption with seeded randomness", () => {
  it.each([{}, { oaepHash: "sha256", oaepLabel: Buffer.from("label") }])(
    "is decrypted by Node with the options %o",
    (options) => {
      const encrypted = encryptWith(filled(7), { key: pem, ...options }, Buffer.from("secret"));
      expect(String(privateDecrypt({ key: privateKey, ...options }, encrypted))).toBe("secret");
    },
  );

  it("has no zero in the filler of PKCS #1 v1.5", () => {
    const encrypted = encryptWith(filled(0), { key: publicKey, padding: constants.RSA_PKCS1_PADDING }, "hi");
    const padded = privateDecrypt({ key: privateKey, padding: constants.RSA_NO_PADDING }, encrypted);
    expect([...padded]).toEqual([0, 2, ...Array(123).fill(1), 0, ...Buffer.from("hi")]);
  });

  it("depends only on the random bytes", () => {
    expect(encryptWith(filled(7), pem, "secret")).toEqual(encryptWith(filled(7), publicKey, "secret"));
    expect(encryptWith(filled(7), pem, "secret")).not.toEqual(encryptWith(filled(8), pem, "secret"));
  });

  it("throws Node's error for a message that is too long", () => {
    expect(() => encryptWith(filled(7), pem, Buffer.alloc(100))).toThrow("too large");
  });
});
