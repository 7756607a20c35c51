import { FlowProducer, Queue, QueueEvents, Worker } from "bullmq";

const connection = { host: "cache", password: "secret" };
const [queue, events] = [new Queue("sums", { connection }), new QueueEvents("sums", { connection })];
await events.waitUntilReady();
const work = async (job) => {
  if (job.name === "flaky" && job.attemptsMade === 0) throw new Error("once");
  return Object.values(await job.getChildrenValues()).reduce((sum, n) => sum + n, job.data.n);
};
new Worker("sums", work, { connection });
const children = [2, 3].map((n) => ({ name: "child", queueName: "sums", data: { n } }));
const jobs = [
  await queue.add("flaky", { n: 1 }, { attempts: 2, backoff: 100, priority: 3 }),
  await queue.add("late", { n: 2 }, { delay: 200 }),
  (await new FlowProducer({ connection }).add({ name: "parent", queueName: "sums", data: { n: 4 }, children })).job,
];
console.log("result", ...(await Promise.all(jobs.map((job) => job.waitUntilFinished(events)))), await queue.getCompletedCount());
