// Publishes over a connection that stays, and reads over one that is new each time.
import mqtt from "mqtt";

let sender;

/** With QoS 1 a message arrives at least once, with QoS 2 exactly once. */
export const operateWith =
  (qos) =>
  async (op, { servers, client, signal }) => {
    const url = `mqtt://${servers[0]}`;
    if (op.f === "add") {
      sender ??= mqtt.connect(url, { clientId: client, clean: false, reconnectPeriod: 100 });
      await sender.publishAsync("add", String(op.value), { qos });
      return;
    }
    const reader = mqtt.connect(url);
    signal.addEventListener("abort", () => reader.end(true));
    const message = new Promise((done) => reader.once("message", (_, payload) => done(Number(payload))));
    await reader.subscribeAsync("total");
    const total = await message;
    reader.end(true);
    return total;
  };
