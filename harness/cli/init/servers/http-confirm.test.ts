import { expect, it } from "vitest";
import { hasClass, type Reply } from "../../../sim/servers/url-scan.ts";
import { type Candidate, urlOf } from "../http/candidates.ts";
import { confirm } from "../http/confirm.ts";

function candidateOf(url: string): Candidate {
  const { host, pathname: path, protocol } = new URL(url);
  const isSecure = protocol === "https:";
  return { service: host, host, port: isSecure ? 443 : 80, path, isSecure, source: "", isLikely: true };
}

it.each<[Record<string, Reply>, string, number]>([
  [{ "http://a/": 200, "http://b/": 200 }, "works http://a/", 1],
  [{ "http://a/": 404, "http://a/x": "unreachable", "http://b/": 200 }, "works http://b/", 1],
  [{ "http://a/": 302, "http://a/x": 200 }, "works http://a/x", 1],
  [{ "http://a/": 302, "http://b/": 200 }, "works http://a/", 1],
  [{ "http://a/": 301, "https://a/": 200, "http://b/": 200 }, "works https://a/", 2],
  [{ "https://a/": 500, "http://b/": 200 }, "works http://b/", 1],
  [{ "http://a/": 401, "http://b/": "not-http" }, "fails http://a/", 1],
])("with %j: %s", async (statuses, expected, expectedStarts) => {
  let starts = 0;
  const { outcome, chosen } = await confirm(Object.keys(statuses).map(candidateOf), urlOf, async (url, urls = []) => {
    starts++;
    const replies = urls.map((one): Reply => (one.isSecure ? "untried" : statuses[urlOf(one)]!));
    return { scan: {}, replies, isReady: hasClass(statuses[url], 2, 3), isLate: false };
  });
  expect([`${outcome} ${urlOf(chosen)}`, starts]).toEqual([expected, expectedStarts]);
});

it("does not confirm a URL that the client has rejected", async () => {
  const seen = { scan: {}, replies: [200], isReady: false, isLate: false, problem: ["it is too slow"] };
  expect(await confirm([candidateOf("http://a/")], urlOf, async () => seen)).toMatchObject({ outcome: "fails" });
});

it("says if the only URL redirects", async () => {
  const only = candidateOf("http://web/");
  const observe = async () => ({ scan: {}, isReady: true, isLate: false, replies: [302] });
  const { lines } = await confirm([only], () => "", observe);
  expect(lines).toEqual([expect.stringContaining("http://web/ only redirects (status 302)")]);
});

it.each([
  [["db"], "/login", true],
  [["cache"], "/", true],
  [["queue"], "/", false],
  [[], "/", undefined],
])("with the stores %j, chooses %s", async (stores, path, reachesStore) => {
  const reach = [
    { index: 0, path: "/", nodes: ["cache"] },
    { index: 0, path: "/login", nodes: ["cache", "db"] },
  ];
  const observe = async () => ({ scan: {}, isReady: true, isLate: false, replies: [200], reach });
  const confirmed = await confirm([candidateOf("http://web/")], urlOf, observe, stores);
  expect([confirmed.chosen.path, confirmed.reachesStore]).toEqual([path, reachesStore]);
});
