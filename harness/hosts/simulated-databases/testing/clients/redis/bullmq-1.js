import { Queue, QueueEvents, QueueScheduler, Worker } from "bullmq-1";

const connection = { host: "cache", username: "default", password: "secret" };
const [queue, events] = [new Queue("sums", { connection }), new QueueEvents("sums", { connection })];
await Promise.all([events.waitUntilReady(), new QueueScheduler("sums", { connection }).waitUntilReady()]);
const work = async (job) => {
  if (job.name === "flaky" && job.attemptsMade === 1) throw new Error("once");
  await job.updateProgress(50);
  return job.data.n * job.attemptsMade;
};
new Worker("sums", work, { connection });
const jobs = [
  await queue.add("flaky", { n: 1 }, { attempts: 2, backoff: 100, priority: 3 }),
  await queue.add("late", { n: 5 }, { delay: 200 }),
];
console.log("result", ...(await Promise.all(jobs.map((job) => job.waitUntilFinished(events)))), await queue.getCompletedCount());
