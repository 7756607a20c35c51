/** Queries with results worked out by hand. One test gives them to the evaluator, and another to promtool. */

/** Series with one sample a minute, in promtool's notation. */
export const series: Readonly<Record<string, string>> = {
  'requests{job="api",code="200"}': "0+540x10",
  'requests{job="api",code="500"}': "0+60x10",
  'requests{job="web",code="200"}': "0+120x10",
  restarted: "0 60 120 180 240 300 360 420 60 120 180",
  queue: "0 0 0 0 0 0 4 8 2 6 10",
  gone: "1 1 1 1 1 1 1 1 1 stale",
  old: "1 1 1 1",
  'owner{job="api",team="core"}': "1+0x10",
  'latency_bucket{le="1"}': "0+50x10",
  'latency_bucket{le="2"}': "0+100x10",
  'latency_bucket{le="+Inf"}': "0+100x10",
};

/** The value of each series that a query returns at ten minutes. No range starts on a sample, where Prometheus 2 and 3 differ. */
export const queries: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  'requests{code=~"5..",job!="web"}': { 'requests{job="api",code="500"}': 600 },
  'requests{code=~"5"}': {},
  "queue offset 2m": { queue: 2 },
  gone: {},
  old: {},
  'absent(old{job="api"})': { '{job="api"}': 1 },
  "sum by (job) (rate(requests[270s]))": { '{job="api"}': 10, '{job="web"}': 2 },
  "increase(restarted[270s])": { "{}": 270 },
  "resets(restarted[270s])": { "{}": 1 },
  "irate(queue[270s]) * 15": { "{}": 1 },
  "avg_over_time(queue[270s])": { "{}": 6 },
  "min_over_time(queue[270s])": { "{}": 2 },
  "max_over_time((queue * 2)[270s:2m] offset 1m)": { "{}": 8 },
  "histogram_quantile(0.75, latency_bucket)": { "{}": 1.5 },
  "count without (code) (requests)": { '{job="api"}': 2, '{job="web"}': 1 },
  "topk(1, requests)": { 'requests{job="api",code="200"}': 5400 },
  'requests{code="500"} / ignoring (code) sum by (job) (requests)': { '{job="api"}': 0.1 },
  'requests{code="500"} * on (job) group_left (team) owner': { '{job="api",code="500",team="core"}': 600 },
  "requests unless on (job) owner": { 'requests{job="web",code="200"}': 1200 },
  "gone or vector(7)": { "{}": 7 },
  "queue > 10": {},
  "queue >= bool 10": { "{}": 1 },
  "vector(2 ^ 3 ^ 2 - 2 * 6)": { "{}": 500 },
};
