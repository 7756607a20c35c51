import { createPrivateKey, generateKeyPairSync, randomBytes, X509Certificate } from "node:crypto";
import { once } from "node:events";
import net from "node:net";
import tls from "node:tls";
import { describe, expect, it, onTestFinished } from "vitest";
import { TlsClient } from "../../machine/tls/client.ts";
import { TlsEngine } from "../../machine/tls/engine.ts";
import { bridged, type Modules } from "./testing/bridge.ts";
import { authority, issue, type Pair, type Request } from "./testing/certificates.ts";

const node: Modules = { net, tls };
const dayMs = 86_400_000;
const names = ["subjectAltName=DNS:db,DNS:*.example.test,IP:127.0.0.1"];
const root = issue("root", { extensions: authority });
const leaf = (request: Request = {}): Pair => issue("db", { issuer: root, extensions: names, ...request });
const usual = leaf();
const rsa = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey;
const ec = (namedCurve: string) => generateKeyPairSync("ec", { namedCurve }).privateKey;

async function listen(server: net.Server): Promise<number> {
  onTestFinished(() => void server.close());
  await once(server.listen(0, "127.0.0.1"), "listening");
  return (server.address() as net.AddressInfo).port;
}

/** Sends the names that it has seen, and then echoes. */
const serve = (options: tls.TlsOptions): Promise<number> =>
  listen(
    tls.createServer(options, (socket) => {
      socket.on("error", () => {}).write(`${Reflect.get(socket, "servername")} ${socket.getPeerCertificate().subject?.CN} `);
      socket.pipe(socket);
    }),
  );

/** Sends a text and ends. Returns what a program can see of the connection. */
function converse(socket: tls.TLSSocket, text = "hello") {
  const seen = { events: [] as string[], text: "", outcome: "ok", message: "", session: {} };
  for (const event of ["connect", "secureConnect", "end"]) socket.on(event, () => seen.events.push(event));
  socket.on("secureConnect", () => {
    const { authorized, authorizationError, alpnProtocol, encrypted } = socket;
    const { raw, issuerCertificate } = socket.getPeerCertificate(true);
    const certificate = [raw.toString("base64"), issuerCertificate?.subject.CN];
    seen.session = { authorized, authorizationError, alpnProtocol, encrypted, certificate, version: socket.getProtocol() };
  });
  socket.on("data", (bytes: Buffer) => {
    seen.text += bytes;
    if (seen.text.endsWith(text)) socket.end();
  });
  socket.on("error", ({ code, message }: NodeJS.ErrnoException) => {
    Object.assign(seen, { outcome: code, message });
    socket.destroy();
  });
  socket.write(text);
  return new Promise<typeof seen>((resolve) => socket.on("close", () => resolve(seen)));
}

const connect = (modules: Modules, port: number, options: tls.ConnectionOptions = {}): tls.TLSSocket =>
  modules.tls.connect({ host: "127.0.0.1", port, servername: "db", ca: root.cert, ...options });

type Setup = [server: tls.TlsOptions, client?: tls.ConnectionOptions];

async function expectAsInNode(outcome: string, [server, client]: Setup): Promise<void> {
  const port = await serve(server);
  const [real, own] = [await converse(connect(node, port, client)), await converse(connect(bridged(), port, client))];
  expect(real.outcome).toBe(outcome);
  expect(own.outcome).toBe(outcome);
  if (outcome === "ok") expect(own).toEqual(real);
}

const trusting = (pair: Pair): Setup => [pair, { ca: pair.cert }];
const under = (issuer: Pair): Setup => [leaf({ issuer }), { ca: issuer.cert }];
const middle = issue("middle", { issuer: root, extensions: authority });
const belowMiddle = leaf({ issuer: middle });
const sending = (own: Pair, ...more: Pair[]): Pair => ({ key: own.key, cert: [own, ...more].map(({ cert }) => cert).join("") });
const other = issue("other", { extensions: authority });

const certificates: Readonly<Record<string, readonly [string, () => Setup]>> = {
  "a name among the alternatives": ["ok", () => [usual]],
  "a wildcard": ["ok", () => [usual, { servername: "a.example.test" }]],
  "an IP address": ["ok", () => [usual, { servername: "" }]],
  "version 1, with only a common name": ["ok", () => [leaf({ extensions: [] })]],
  "a root of version 1": ["ok", () => under(issue("old"))],
  "an authority's certificate as the server's": ["ok", () => trusting(issue("db", { extensions: authority }))],
  "self-signed, and not for signing": ["ok", () => trusting(issue("db", { extensions: ["keyUsage=digitalSignature"] }))],
  "a chain": ["ok", () => [sending(belowMiddle, middle)]],
  "a chain out of order": ["ok", () => [sending(belowMiddle, root, other, middle)]],
  "a chain that the client has": ["ok", () => [belowMiddle, { ca: [Buffer.from(other.cert + middle.cert), root.cert] }]],
  RSA: ["ok", () => [leaf({ key: rsa })]],
  "P-384": ["ok", () => [leaf({ key: ec("P-384") })]],
  "P-521": ["ok", () => [leaf({ key: ec("P-521") })]],
  Ed25519: ["ok", () => [leaf({ key: generateKeyPairSync("ed25519").privateKey })]],
  "an unknown issuer that is tolerated": ["ok", () => [usual, { ca: other.cert, rejectUnauthorized: false }]],
  "a wrong name that is tolerated": ["ok", () => [usual, { servername: "x", checkServerIdentity: () => undefined }]],
  "a wrong name": ["ERR_TLS_CERT_ALTNAME_INVALID", () => [usual, { servername: "x" }]],
  "an address, with only a common name": ["ERR_TLS_CERT_ALTNAME_INVALID", () => [leaf({ extensions: [] }), { servername: "" }]],
  "an unknown issuer": ["UNABLE_TO_VERIFY_LEAF_SIGNATURE", () => [usual, { ca: undefined }]],
  "a missing intermediate": ["UNABLE_TO_VERIFY_LEAF_SIGNATURE", () => [belowMiddle]],
  "only the server's own is trusted": ["UNABLE_TO_VERIFY_LEAF_SIGNATURE", () => trusting(usual)],
  "another root of the same name": ["CERT_SIGNATURE_FAILURE", () => [leaf({ extensions: [] }), { ca: issue("root").cert }]],
  "an unknown root, not sent": ["UNABLE_TO_GET_ISSUER_CERT_LOCALLY", () => [sending(belowMiddle, middle), { ca: other.cert }]],
  "an unknown root, sent": ["SELF_SIGNED_CERT_IN_CHAIN", () => [sending(usual, root), { ca: other.cert }]],
  "only the intermediate is trusted": ["UNABLE_TO_GET_ISSUER_CERT", () => [belowMiddle, { ca: middle.cert }]],
  "self-signed": ["DEPTH_ZERO_SELF_SIGNED_CERT", () => [issue("db")]],
  "the root's name as the server's": ["DEPTH_ZERO_SELF_SIGNED_CERT", () => [issue("root", { issuer: root })]],
  expired: ["CERT_HAS_EXPIRED", () => [leaf({ days: -1 })]],
  "expired and unknown": ["CERT_HAS_EXPIRED", () => [leaf({ days: -1 }), { ca: other.cert }]],
  "an expired root": ["CERT_HAS_EXPIRED", () => under(issue("old", { extensions: authority, days: -1 }))],
  "only for clients": ["INVALID_PURPOSE", () => [leaf({ extensions: [...names, "extendedKeyUsage=clientAuth"] })]],
  "a root that is no authority": ["INVALID_PURPOSE", () => under(issue("no", { extensions: ["basicConstraints=CA:FALSE"] }))],
  "a root without constraints": ["INVALID_PURPOSE", () => under(issue("no", { extensions: names }))],
  "a root that may not sign": ["UNSPECIFIED", () => under(issue("no", { extensions: [...authority, "keyUsage=cRLSign"] }))],
  "too long a chain": [
    "PATH_LENGTH_EXCEEDED",
    () => {
      const top = issue("top", { extensions: ["basicConstraints=CA:TRUE,pathlen:0"] });
      const issuer = issue("middle", { issuer: top, extensions: authority });
      return [sending(leaf({ issuer }), issuer), { ca: top.cert }];
    },
  ],
};

const mutual = { ...usual, ca: root.cert, requestCert: true };
const as = (pair: Pair, type: "pkcs1" | "sec1" | "pkcs8", passphrase?: string): tls.ConnectionOptions => {
  const encryption = passphrase === undefined ? {} : { cipher: "aes-128-cbc", passphrase };
  return { cert: pair.cert, key: createPrivateKey(pair.key).export({ type, format: "pem", ...encryption }), ...encryption };
};
const user = (request: Request = {}): Pair => issue("user", { issuer: root, ...request });

const handshakes: Readonly<Record<string, readonly [string, () => Setup]>> = {
  "a client's RSA key as PKCS #1": ["ok", () => [mutual, as(user({ key: rsa }), "pkcs1")]],
  "a client's RSA key of an odd size": [
    "ok",
    () => [mutual, user({ key: generateKeyPairSync("rsa", { modulusLength: 2049 }).privateKey })],
  ],
  "a client's P-256 key as SEC 1": ["ok", () => [mutual, as(user(), "sec1")]],
  "a client's P-384 key with a passphrase": ["ok", () => [mutual, as(user({ key: ec("P-384") }), "pkcs8", "secret")]],
  "a client's Ed25519 key": ["ok", () => [mutual, user({ key: generateKeyPairSync("ed25519").privateKey })]],
  "a client's chain": ["ok", () => [mutual, sending(user({ issuer: middle }), middle)]],
  ALPN: ["ok", () => [{ ...usual, ALPNProtocols: ["b"] }, { ALPNProtocols: ["a", "b"] }]],
  "a server with only AES and P-384": [
    "ok",
    () => [{ ...usual, ecdhCurve: "secp384r1", ciphers: "TLS_AES_256_GCM_SHA384:ECDHE-ECDSA-AES128-GCM-SHA256" }],
  ],
  "no common protocol, while a write waits": [
    "EPROTO",
    () => [{ ...usual, ALPNProtocols: ["b"] }, { ALPNProtocols: Buffer.from("\x01a") }],
  ],
};

describe("the simulated client has the same outcome as Node's", () => {
  it.for(Object.entries(certificates))("%s", ([, [outcome, setup]]) => expectAsInNode(outcome, setup()));

  describe.for(["TLSv1.2", "TLSv1.3"] as const)("%s", (maxVersion) => {
    it.for(Object.entries(handshakes))("%s", ([, [outcome, setup]]) => {
      const [server, client = {}] = setup();
      return expectAsInNode(outcome, [{ ...server, maxVersion }, client]);
    });
  });

  it("a missing client certificate", () => expectAsInNode("ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED", [mutual]));

  it("no common version", async () => {
    const port = await serve({ ...usual, minVersion: "TLSv1.3" });
    for (const modules of [node, bridged()]) {
      const [error] = await once(connect(modules, port, { maxVersion: "TLSv1.2" }), "error");
      expect(error.code).toBe("ERR_SSL_TLSV1_ALERT_PROTOCOL_VERSION");
    }
  });

  it.for([
    ["ERR_SSL_WRONG_VERSION_NUMBER", "-ERR unknown command\r\n"],
    ["ECONNRESET", ""],
  ] as const)("%s from a server without TLS", async ([code, response]) => {
    const port = await listen(
      net.createServer((socket) => socket.on("error", () => {}).once("data", () => socket.end(response))),
    );
    for (const modules of [node, bridged()]) {
      const [error] = await once(connect(modules, port), "error");
      expect(error.code).toBe(code);
    }
  });

  it("a key that is not the certificate's", () => {
    for (const modules of [node, bridged()])
      expect(() => connect(modules, 1, { cert: usual.cert, key: other.key })).toThrow("key values mismatch");
  });

  it("a megabyte in both directions, with a secure context", async () => {
    const [port, text] = [await serve(mutual), randomBytes(500_000).toString("hex")];
    const modules = bridged();
    const secureContext = modules.tls.createSecureContext({ ...user(), ca: root.cert });
    const seen = await converse(connect(modules, port, { secureContext, ca: other.cert }), text);
    expect(seen.text === `db user ${text}`).toBe(true);
  });

  it("an upgrade of an open connection, which then sees nothing more", async () => {
    const secure = tls.createServer(usual, (socket) => socket.pipe(socket));
    const port = await listen(net.createServer((socket) => socket.write("S", () => secure.emit("connection", socket))));
    const upgrade = async (modules: Modules) => {
      const socket = modules.net.connect(port, "127.0.0.1");
      await once(socket, "data");
      const plain: string[] = [];
      for (const event of ["data", "end", "error"]) socket.on(event, () => plain.push(event));
      const closed = once(socket, "close");
      const upgraded = modules.tls.connect({ socket, servername: "db", ca: root.cert });
      const seen = await converse(upgraded);
      await closed;
      return { ...seen, plain, kinds: [upgraded instanceof modules.tls.TLSSocket, upgraded instanceof modules.net.Socket] };
    };
    expect(await upgrade(bridged())).toEqual(await upgrade(node));
  });

  it("a socket to which the program adds members", async () => {
    const port = await serve(usual);
    const own = { start: 0, handle: 0, receive: 0, onConnect: 0, authorize: 0 };
    const run = (modules: Modules) =>
      converse(Object.assign(modules.tls.connect({ host: "127.0.0.1", port, servername: "db", ca: root.cert }), own));
    expect(await run(bridged())).toEqual(await run(node));
  });

  it("new TLSSocket, which leaves verification to its caller", async () => {
    const port = await serve(usual);
    for (const modules of [node, bridged()]) {
      const plain = modules.net.connect(port, "127.0.0.1");
      await once(plain, "connect");
      const socket = new modules.tls.TLSSocket(plain, { secureContext: modules.tls.createSecureContext({ ca: other.cert }) });
      const inner = socket as unknown as { _start(): void; ssl: { verifyError(): NodeJS.ErrnoException } };
      inner._start();
      await once(socket, "secure");
      expect(inner.ssl.verifyError().code).toBe("UNABLE_TO_VERIFY_LEAF_SIGNATURE");
      socket.destroy();
    }
  });
});

it("obeys the variables of the simulated process", async () => {
  const port = await serve(usual);
  const outcome = async (env: Record<string, string>, options: tls.ConnectionOptions = { ca: undefined }) =>
    (await converse(connect(bridged({ env, files: { "ca.pem": root.cert } }), port, options))).outcome;
  const refused = "UNABLE_TO_VERIFY_LEAF_SIGNATURE";
  expect(await outcome({ NODE_EXTRA_CA_CERTS: "ca.pem" })).toBe("ok");
  expect(await outcome({ NODE_EXTRA_CA_CERTS: "ca.pem" }, { ca: other.cert })).toBe(refused);
  expect(await outcome({ NODE_TLS_REJECT_UNAUTHORIZED: "0" })).toBe("ok");
  expect(await outcome({ NODE_TLS_REJECT_UNAUTHORIZED: "0" }, { ca: undefined, rejectUnauthorized: true })).toBe(refused);
});

it.for([
  ["CERT_NOT_YET_VALID", -100, 30],
  ["CERT_HAS_EXPIRED", 100, 30],
  ["CERT_NOT_YET_VALID", -100, 1],
] as const)("suggests a date that works after %s, %d days off, if valid for %d", async ([code, daysOff, days]) => {
  const port = await serve(leaf({ days }));
  const { outcome, message } = await converse(connect(bridged({ aheadMs: daysOff * dayMs }), port));
  expect(outcome).toBe(code);
  const [, date] = /the simulated date is [\d-]+; write "date: (.*)" in the scenario$/.exec(message)!;
  expect((await converse(connect(bridged({ aheadMs: Date.parse(date!) - Date.now() }), port))).outcome).toBe("ok");
});

it("sends no plain text to an executable that starts during the connection", async () => {
  let [hasStarted, received] = [false, ""];
  const server = net.createServer();
  const socket = connect(bridged({ hasRealTls: () => hasStarted }), await listen(server));
  hasStarted = true;
  const seen = converse(socket);
  const [peer] = (await once(server, "connection")) as [net.Socket];
  await once(
    peer.on("data", (bytes) => (received += bytes)),
    "end",
  );
  expect([(await seen).outcome, received]).toEqual(["ECONNREFUSED", ""]);
});

it.for(["TLSv1.2", "TLSv1.3"] as const)(
  "%s sends the same bytes for the same seed, with either kind of key",
  async (maxVersion) => {
    const port = await serve({ ...mutual, maxVersion });
    for (const { cert, key } of [user(), user({ key: rsa })]) {
      const identity = {
        key: createPrivateKey(key).export({ type: "pkcs8", format: "der" }),
        certificates: [new X509Certificate(cert).raw],
      };
      const begin = (seed: number) => {
        let word = seed;
        const client = new TlsClient(new TlsEngine(() => (word = (Math.imul(word, 1_664_525) + 1_013_904_223) >>> 0)));
        return { client, sent: [client.start({ identity }).outgoing] };
      };
      const [first, again] = [begin(1), begin(1)];
      const socket = net.connect(port, "127.0.0.1");
      socket.write(first.sent[0]!);
      let text = "";
      for await (const bytes of socket as AsyncIterable<Buffer>) {
        const { outgoing, data } = first.client.receive(bytes);
        socket.write(outgoing);
        first.sent.push(outgoing);
        for (const byte of bytes) again.sent.push(again.client.receive(Buffer.of(byte)).outgoing);
        text += data;
        if (text !== "") break;
      }
      expect(text).toBe("false user ");
      for (const { client, sent } of [first, again]) sent.push(client.send(Buffer.from("hello")), client.finish());
      expect(Buffer.concat(again.sent)).toEqual(Buffer.concat(first.sent));
      expect(begin(2).sent[0]).not.toEqual(first.sent[0]);
    }
  },
);
