import { createPrivateKey, X509Certificate } from "node:crypto";
import { expect, it } from "vitest";
import type { Manifests } from "../model.ts";
import { controller, firstContainerOf, identity, object, pod, podSpec, read } from "../testing/samples.ts";

const ignore = ["Secret/made"];
const from = (name: string, key: string, optional = false): object => ({
  name,
  valueFrom: { secretKeyRef: { name: "made", key, optional } },
});
const envOf = (manifests: Manifests) => firstContainerOf(manifests).invocationIn(identity).env;
const service = object("Service", "db", { spec: { selector: { app: "db" }, ports: [{ port: 5000, targetPort: 5432 }] } });
const mounting = (container: object, mount: object, secret: object = {}): object =>
  pod(
    { ...container, volumeMounts: [{ name: "v", ...mount }] },
    { volumes: [{ name: "v", secret: { secretName: "made", ...secret } }] },
  );

it("replaces only a needed Secret under `ignore`, and says so", () => {
  const user = pod({ env: [from("TOKEN", "token")] });
  expect(() => read([user])).toThrow("list Secret/made under `ignore` to get a stand-in");
  const manifests = read([user], { ignore });
  expect(envOf(manifests)["TOKEN"]).toMatch(/^NotARealSecret/);
  expect(manifests.notes.filter((note) => note.includes("made"))).toEqual([
    "not tested: the real Secret made (pods get a stand-in with fake values for token)",
  ]);
  expect(envOf(read([pod({ env: [from("TOKEN", "token", true)] })], { ignore }))).not.toHaveProperty("TOKEN");
});

it.each([
  [["a"], mounting({}, { mountPath: "/s" }, { items: [{ key: "a", path: "b" }] })],
  [["a"], mounting({}, { mountPath: "/s/b", subPath: "a" })],
  [
    ["root-password"],
    mounting({ env: [{ name: "A_FILE", value: "/s/root-password" }], args: ["/s/user-$N"] }, { mountPath: "/s/" }),
  ],
  [["admin"], mounting({ args: ['get_password() { cat "/s/$1"; }; get_password "admin"'] }, { mountPath: "/s" })],
  [["POSTGRES_PASSWORD"], pod({ image: "postgres:17", envFrom: [{ secretRef: { name: "made" } }] })],
  [
    ["TOKEN"],
    pod({ args: ["A_KEY=1; run $A_KEY $A_HOME $(A_TOKEN)"], envFrom: [{ prefix: "A_", secretRef: { name: "made" } }] }),
  ],
])("finds the keys %j", (keys, user) => {
  expect(read([user], { ignore }).standIns).toMatchObject([{ name: "made", keys }]);
});

it("leads an application to its store", () => {
  const own = [
    from("POSTGRES_USER", "user"),
    { name: "POSTGRES_PASSWORD", value: "a/b" },
    { name: "POSTGRES_DB", value: "shop" },
  ];
  const store = controller("Deployment", "db", {}, podSpec({ image: "postgres:17", env: own }));
  const app = pod({ env: [from("DATABASE_URL", "url"), from("DB_PASSWORD", "p"), from("REDIS_HOST", "h")] });
  expect(envOf(read([app, service, store], { ignore }))).toMatchObject({
    DATABASE_URL: "postgresql://not_a_real_user:a%2Fb@db.default.svc.cluster.local:5000/shop",
    DB_PASSWORD: "a/b",
    REDIS_HOST: "not-a-real-host.invalid",
  });
});

it("makes a certificate for the Services, which is the same on every computer", () => {
  const { variables } = read([mounting({}, { mountPath: "/etc/tls" }), service], { ignore });
  const certificate = new X509Certificate(variables["MADE_TLS_CRT"]!);
  const authority = new X509Certificate(variables["MADE_CA_CRT"]!);
  expect(authority.ca && certificate.checkIssued(authority) && certificate.verify(authority.publicKey)).toBe(true);
  expect(certificate.checkPrivateKey(createPrivateKey(variables["MADE_TLS_KEY"]!))).toBe(true);
  expect(certificate.checkHost("db.default.svc")).toBeDefined();
  expect(certificate.fingerprint).toMatchInlineSnapshot(`"1F:1C:EE:91:DE:47:46:98:08:0A:35:A9:0D:3B:A9:0C:B1:5C:0B:48"`);
});
