const once = `
  local before = redis.call("GET", KEYS[1])
  if before then return tonumber(before) end
  local credit = redis.call("INCRBY", KEYS[2], ARGV[1])
  redis.call("SET", KEYS[1], credit, "EX", 86400)
  return credit`;

export const topUp = (redis, number, key, amount) => redis.eval(once, 2, `done:${number}:${key}`, `credit:${number}`, amount);
