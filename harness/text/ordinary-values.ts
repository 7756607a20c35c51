/** Recognizes values that reports contain for other reasons, so that masking them everywhere would garble a report. */

/** Well-known default passwords, the names of common software and settings, and the words of seedquake's own reports. */
const commonWords: ReadonlySet<string> = new Set(
  `admin administrator root user username guest test testing tester example default password passwd pass secret token key changeme dummy
  postgres postgresql pgsql mysql mariadb mongo mongodb redis valkey rabbitmq kafka nats etcd minio minioadmin sqlite elastic elasticsearch
  consul vault nginx docker node nodejs linux localhost local host http https tcp udp grpc amqp smtp ws wss api app application web www db data
  database development production staging debug info warn warning error verbose true false none null enabled disabled required optional
  include omit same-origin basic bearer header cookie session memory file files public private internal external standalone cluster primary replica master leader
  follower server servers service client clients worker workers queue cache store storage backend frontend network system process json text
  read write value values message messages request response timeout connection invalid valid unknown failed failure success crash restart
  partition scenario scenarios report reports seedquake us eu east west central utf`.split(/\s+/),
);

/** A shorter text, or a shorter number, occurs by chance. */
const shortest = { text: 6, number: 8 };

export const isCommonWord = (value: string): boolean => commonWords.has(value.toLowerCase());

/** Whether the value is a short number, or a short text that could be a word, an id or an amount, such as "time", "o123" or "50ms". */
export function isShort(value: string): boolean {
  if (/^\d+$/.test(value)) return value.length < shortest.number;
  return value.length < shortest.text && /^(?:[A-Z]?[a-z]*|[A-Z]+)[\d.-]*(?:[a-z]{1,2}|%)?$/.test(value);
}

/** Whether the value has only common words and small numbers, as `http://localhost:3000` and `us-east-1` do. */
export function hasOnlyCommonWords(value: string): boolean {
  return value.split(/[\s.:/_-]+/).every((word) => /^\d{0,5}$/.test(word) || isCommonWord(word));
}

/** Whether letters are random. An identifier such as `totalsByUserId` consists of words, with at most one abbreviation such as `Db`. */
function areRandomLetters(letters: string): boolean {
  const words = letters.match(/[A-Z]?[a-z]+|[A-Z]+(?![a-z])/g)!;
  const abbreviations = words.filter((word) => word.length === 1 || !/[aeiouy]/i.test(word));
  return abbreviations.length > 1 || words.some((word) => word.length >= 24 || /[^aeiouy]{6}/i.test(word));
}

/** The one test for whether a value was generated, as a key or a token is, and not composed of words. */
export function looksGenerated(value: string): boolean {
  if (value.length < 8) return false;
  return /\d[a-z]|[a-z]\d[\d_]|\d{8}/i.test(value) || (value.match(/[a-z]{8,}/gi) ?? []).some(areRandomLetters);
}

/** Whether the value is a part of one of the names that reports show anyway. Only words count, so the end of `POST /hooks/k3x9q` does not. */
export function isPartOfName(value: string, names: readonly string[]): boolean {
  return /^\/?(?:(?:[A-Z]?[a-z]{1,16}|[A-Z]{1,8})\d?(?:[-_./]|$))+\d?$/.test(value) && names.some((name) => name.includes(value));
}
