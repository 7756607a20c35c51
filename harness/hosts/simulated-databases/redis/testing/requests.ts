/** Seeded random requests on a few keys, some of them wrong on purpose. */

const words: Readonly<Record<string, string>> = {
  S: "s s s t l",
  L: "l l l m s",
  H: "h h h s",
  E: "e e f s",
  Z: "z z z y e s",
  X: "x x x x w s",
  K: "s t l m h e z x",
  V: "a b c 1 2 10",
  N: "0 1 2 3 -1 -2 -9 9",
  F: "0 1 2 -1 1.5 0.25 1e3 inf",
  R: "-inf +inf 0 1 (1 2 (2",
  T: "1000 5000 0",
  I: "1 2-1 3 4-4 5 7 9-1 12 20 0",
  J: "- + 1 (2-1 5 20",
  G: "g g g k",
  D: "left right",
};

/** A capital stands for one of its words, `a|b` for either, and `?` ends a word that may be left out. A comma joins words. */
const forms =
  `get S; set S V nx|xx? get? ex,T|keepttl?; setnx S V; setex S T V; getset S V; getdel S; getex S ex,T|persist?; mget K K; mset S V;
  msetnx S V S V; incr S; decr S; incrby S N; decrby S N; incrbyfloat S F; append S V; strlen S; getrange S N N; setrange S N V; getbit S N;
  setbit S N 0|1; bitcount S N,N? bit?; del K; exists K K; type K; expire K T nx|xx?; persist K; rename K K; renamenx K K; copy K K replace?;
  hset H V V; hmset H V V; hsetnx H V V; hget H V; hmget H V V; hgetall H; hkeys H; hvals H; hlen H; hstrlen H V; hexists H V; hdel H V;
  hincrby H V N; hincrbyfloat H V F; hscan H 0; lpush L V V; rpush L V V; lpushx L V; rpushx L V; lpop L N?; rpop L N?; lmpop 2 L L D count,N?;
  lmove L L D D; rpoplpush L L; llen L; lindex L N; lpos L V rank,N? count,N?; lrange L N N; ltrim L N N; lset L N V; lrem L N V;
  linsert L before|after V V; sadd E 1|2|3 10|4; srem E V; scard E; sismember E V; smismember E V V; smove E E V; sintercard 2 E E limit,N?;
  sinterstore E E E; sunionstore E E E; sdiffstore E E E; zadd Z nx|xx? gt|lt? ch? incr? F V; zadd Z F V F V; zincrby Z F V; zrem Z V; zcard Z;
  zscore Z V; zmscore Z V V; zrank Z V; zrevrank Z V; zcount Z R R; zrange Z N N rev? withscores?; zrange Z R R byscore rev? limit,N,N?;
  zrevrange Z N N; zrangebyscore Z R R withscores? limit,N,N?; zrevrangebyscore Z R R; zrangestore Z Z N N; zremrangebyrank Z N N;
  zremrangebyscore Z R R; zpopmin Z N?; zpopmax Z N?; zmpop 2 Z Z min|max count,N?; zunion 2 Z Z weights,1,2? withscores?; zdiff 2 Z Z;
  zinterstore Z 2 Z Z aggregate,max?; zintercard 2 Z Z; xadd X maxlen,N? I V V; xadd X 30-* V V; xlen X; xrange X J J count,N?;
  xrevrange X J J; xtrim X maxlen|minid ~? N; xdel X I; xread count,N? streams X I; xgroup create X G 0|$ mkstream?; xgroup setid X G I;
  xgroup destroy X G; xgroup createconsumer X G V; xgroup delconsumer X G V; xreadgroup group G V count,N? streams X >|0; xack X G I;
  xpending X G; xclaim X G V 0 I force? justid?; xautoclaim X G V 0 J count,N?; xinfo groups X; multi; exec; exec; exec; discard; watch K;
  unwatch; ping V?; echo V; dbsize; publish V V; nonsense V`.split(/;\s+/);

export function randomRequests(nextRandom: (limit: number) => number, count: number): string[][] {
  const pick = (items: readonly string[]): string => items[nextRandom(items.length)]!;
  return Array.from({ length: count }, () => {
    const request = pick(forms)
      .split(" ")
      .filter((part) => !part.endsWith("?") || nextRandom(3) === 0)
      .flatMap((part) => pick(part.replace("?", "").split("|")).split(","))
      .map((word) => pick((words[word] ?? word).split(" ")));
    const first = /^x(?:group|info)$/.test(request[0]!) ? 2 : 1;
    if (nextRandom(8) === 0)
      request.splice(first + nextRandom(request.length), nextRandom(2), ...(nextRandom(2) === 0 ? ["oops"] : []));
    return request;
  });
}
