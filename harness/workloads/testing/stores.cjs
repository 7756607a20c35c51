// A lock with leases on the wall clock, and a list that the first server copies to the second after it has responded. BUG chooses a defect.
const { BUG } = process.env;
const lock = { token: 0, untilMs: 0 };
let records = [];

function useLock({ f, lease, token }) {
  const holder = Date.now() < lock.untilMs ? lock.token : null;
  if (f === "holder") return holder;
  const done = f === "acquire" ? holder === null : holder === token;
  if (done && f === "acquire") Object.assign(lock, { token: lock.token + 7, lease });
  if (done && !(f === "extend" && BUG === "ignores-extensions")) lock.untilMs = f === "release" ? 0 : Date.now() + lock.lease;
  if (f !== "acquire") return { token, done };
  return done ? { granted: lock.token } : { taken: holder };
}

function useList({ f, value }) {
  if (f === "append") records.push(value);
  return f === "read" ? records : null;
}

async function follow(primary) {
  const response = await fetch(`http://${primary}:3000`, {
    method: "POST",
    body: '{"f":"read"}',
    signal: AbortSignal.timeout(100),
  });
  const theirs = await response.json();
  if (BUG === "keeps-lost-records") records = [...new Set([...records, ...theirs])];
  else records = BUG === "copies-twice" ? [...theirs, ...theirs.slice(-1)] : theirs;
}

if (process.env.PRIMARY) setInterval(() => follow(process.env.PRIMARY).catch(() => {}), 100);

require("node:http")
  .createServer(async (request, response) => {
    let body = "";
    for await (const chunk of request) body += chunk;
    const op = JSON.parse(body);
    response.end(JSON.stringify(op.f === "append" || op.f === "read" ? useList(op) : useLock(op)));
  })
  .listen(3000);
