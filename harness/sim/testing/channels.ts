/** Uses MessageChannel and BroadcastChannel, so that tests can compare a simulation of them with Node.js. */

import type threads from "node:worker_threads";

type Port = threads.MessagePort;

const next = (port: Port, type = "message"): Promise<unknown> => new Promise((resolve) => port.once(type, resolve));

/** `world` has the globals. Returns what it has observed. */
export async function useChannels(world: object, { receiveMessageOnPort }: typeof threads): Promise<unknown[]> {
  const { MessageChannel, BroadcastChannel, MessagePort } = world as typeof threads;
  const { setTimeout } = world as typeof globalThis;
  const pause = (): Promise<unknown> => new Promise((resolve) => setTimeout(resolve, 5));
  const channel = new MessageChannel();
  const { port1, port2 } = channel;
  const seen: unknown[] = [channel instanceof MessageChannel, port1 instanceof MessagePort];

  for (const value of [0, 1, 2]) port2.postMessage(value);
  await pause();
  seen.push(receiveMessageOnPort(port1), ["early", await next(port1), await pause().then(() => next(port1))]);

  const removed = (): number => seen.push("removed");
  port1.on("message", removed).on("message", removed);
  seen.push(port1.listenerCount("message"), port1.off("message", removed).listenerCount("message"));

  const [inner, buffer] = [new MessageChannel(), new ArrayBuffer(4)];
  port2.postMessage({ port: inner.port1, buffer }, [inner.port1, buffer]);
  const event = await new Promise<MessageEvent>((resolve) => Reflect.set(port1, "onmessage", resolve));
  seen.push(event instanceof MessageEvent, event.ports[0] === event.data.port, buffer.byteLength, event.data.buffer.byteLength);
  inner.port2.postMessage("inner");
  seen.push(await next(event.data.port));
  inner.port2.close();

  port1.on("message", (value) => seen.push(value));
  port2.postMessage("last");
  port2.close();
  port2.postMessage("too late");
  await next(port1, "close");
  seen.push("closed");

  const [sender, receiver] = [new BroadcastChannel("twin"), new BroadcastChannel("twin")];
  sender.postMessage(3);
  const broadcast = await new Promise<MessageEvent>((resolve) => Reflect.set(receiver, "onmessage", resolve));
  for (const one of [sender, receiver]) one.close();
  return [...seen, broadcast instanceof MessageEvent, broadcast.data];
}
