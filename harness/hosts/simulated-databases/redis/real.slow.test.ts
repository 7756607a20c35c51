/** Our server against Debian's redis-server: the same random requests must get the same bytes. */

import { connect } from "node:net";
import seedrandom from "seedrandom";
import { expect, it } from "vitest";
import { encode } from "./resp.ts";
import { bench } from "./testing/bench.ts";
import { isThere, startRedis } from "./testing/real.ts";
import { randomRequests } from "./testing/requests.ts";

/** Sends all requests to both servers. The reply to the first, a HELLO, holds the id of the connection and is not compared. */
async function firstDifference(port: number, requests: readonly string[][]): Promise<string | undefined> {
  const socket = connect(port, "127.0.0.1").setEncoding("latin1");
  socket.write([...requests, ["quit"]].map((request) => encode(request)).join(""), "latin1");
  let real = "";
  for await (const text of socket) real += text;
  real = real.replace(/^.*?modules\r\n\*0\r\n/s, "");
  const send = bench().client();
  send(requests[0]);
  for (const request of [...requests.slice(1), ["quit"]]) {
    const ours = send(request);
    if (ours === "" || !real.startsWith(ours))
      return `${request.join(" ")}: ours ${JSON.stringify(ours)}, real ${JSON.stringify(real.slice(0, ours.length + 60))}`;
    real = real.slice(ours.length);
  }
  return undefined;
}

it.runIf(isThere)("answers 60,000 random requests as real Redis does, in RESP2 and RESP3", async () => {
  const port = await startRedis();
  const differences: string[] = [];
  for (let seed = 0; seed < 100; seed++) {
    const random = seedrandom(String(seed));
    const requests = randomRequests((limit) => Math.floor(random() * limit), 600);
    const difference = await firstDifference(port, [["hello", String(2 + (seed % 2))], ["flushall"], ...requests]);
    if (difference !== undefined) differences.push(`seed ${seed}: ${difference}`);
  }
  expect(differences.join("\n")).toBe("");
});

const scripts =
  String.raw`return {10 / 2 .. '', 3 * 0x100000000, 7 % -3, tostring(2^53), 0.1 + 0.2 .. '', '10' + 1, true, false, nil, 1}
redis.call('zadd', KEYS[1], 1.5, ARGV[1], 2^60, 'b') return redis.call('zrange', KEYS[1], 0, -1, 'withscores')
return redis.call('incr', KEYS[1])
return {redis.pcall('nonsense'), redis.pcall('get'), redis.pcall('get', {}), redis.pcall('multi'), redis.call('set', 's', 1)}
local function f(...) return select('#', ...), ... end return {f(1, 2), (f(3)), f((f(4, 5)))}
local t = {} for i = 5, 1, -2 do t[#t + 1] = function() return i end end return {t[1](), t[3]()}
local t, n = {3, 1, 2}, 0 table.sort(t) table.insert(t, 1, 9) repeat local v = table.remove(t) n = n * 10 + v until v == 9 return n
local n = 0 for k, v in pairs({1, 2, a = 3}) do n = n + v end for i, v in ipairs({4, 5}) do n = n + i * v end return n
return {string.match('bull:q:12', '^(.-):(%w+):()%d+$'), ('a b'):gsub('(%a)', '%1%1'), string.find('a.b', '.', 1, true)}
local t = {} for w in string.gmatch('a,bc,,d', '[^,]*') do t[#t + 1] = w end return table.concat(t, '|')
return string.format('%d %5.2f %-3s| %04x %g %.0f', 3.7, 1.005, 'a', 255, 1e20, 2.5)
return {cjson.encode({1, 'a/"', {b = {}}, cjson.null, 1712345678901}), cjson.decode('{"a":[1,"\\u00e4"]}').a}
return {cmsgpack.pack({1, -200, 70000, 2^40, 0.5, 0.1, 'a', {b = true}}), cmsgpack.unpack(cmsgpack.pack({-200, 2^40, {'x'}}))}
return {bit.band(2^40 + 5, 0xfff), bit.lshift(1, 31), bit.tohex(-2), math.max(1, 3), math.floor(-1.5), tonumber('ff', 16)}
return missing
x = 1
local t = {} return t.a.b
local a return 'x' .. a
return 1 < '2'
return {pcall(error, 'x', 0)}
error('boom')
return redis.error_reply('MINE bad')`.split("\n");

it.runIf(isThere)("runs scripts as real Redis does", async () => {
  const port = await startRedis();
  const differences = [];
  for (const script of scripts) {
    const requests = [
      ["hello", "2"],
      ["flushall"],
      ["rpush", "l", "a"],
      ["eval", script, "1", "k", "v"],
      ["eval", script, "1", "l", "v"],
    ];
    differences.push(await firstDifference(port, requests));
  }
  expect(differences.filter(Boolean).join("\n")).toBe("");
});
