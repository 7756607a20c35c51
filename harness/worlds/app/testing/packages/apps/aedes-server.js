// Sums up what is published under "add", and keeps the sum as the retained message of "total".
import { createServer } from "node:net";
import { Aedes } from "aedes";

const broker = await Aedes.createBroker();
let total = 0;
const tell = (done) => broker.publish({ topic: "total", payload: String(total), retain: true, qos: 1 }, done);
const add = ({ payload }, done) => {
  total += Number(payload);
  tell(done);
};
await new Promise(tell);
broker.subscribe("add", add, () => createServer(broker.handle).listen(1883));
