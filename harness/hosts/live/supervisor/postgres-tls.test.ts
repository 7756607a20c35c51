import { once } from "node:events";
import type { Socket } from "node:net";
import { PassThrough } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import { startup } from "../../common/postgres-wire.ts";
import { acceptPostgresTls } from "./postgres-tls.ts";

const message = startup({ user: "app", database: "app" });

it.each([2, 8, 20, message.length])(
  "passes on a startup message without TLS as one chunk, if %i bytes arrive first",
  async (size) => {
    const socket = new PassThrough();
    const plain = new Promise<Socket>((use) => acceptPostgresTls(socket as unknown as Socket, use));
    const chunk = plain.then((one) => once(one.resume(), "data"));
    socket.write(message.subarray(0, size));
    await setImmediate();
    if (size < message.length) socket.write(message.subarray(size));
    expect(await chunk).toEqual([message]);
  },
);
