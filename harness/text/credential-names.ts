/** The one rule for whether the name of a variable, a setting, a flag, a header or a parameter is that of a credential. */

const oneOf = (words: string): string => `(?:${words.trim().split(/\s+/).join("|")})`;

/** A name ends in one of these, also without a separator, as in PGPASSWORD and `requirepass`. */
const joinedEnding = oneOf(`PASS PASSWOR[DT] PASSWD PASSPHRASE PASSCODE SECRET TOKEN AUTH AUTHORIZATION COOKIE CREDENTIAL
  SIGNATURE JWT KEY SESSION(?:_?ID)? WEBHOOK(?:_UR[LI])? KEY_(?:ID|BASE)`);
/** These are the ends of other words too, as in SPIN. */
const separateEnding = oneOf("PW PIN OTP SALT PEPPER SIG SID PAT CREDS? [CX]SRF");
const credentialEnding = new RegExp(`(?:${joinedEnding}S?|(?:^|_)${separateEnding}|(?<!^OLD)(?<=.)PWD)$`);

/** These words make a name that of a credential wherever they stand, as in TOKEN_GITHUB and SECRET_FOR_BILLING. */
const credentialWord = new RegExp(
  `(?:^|_)${oneOf("PASSWORDS? PASSWD PASSPHRASE SECRET TOKENS? APIKEY (?:API|ACCESS|PRIVATE|SIGNING|ENCRYPTION)_KEY")}_`,
);

/** The setting describes a credential, or says where one is. */
const describingEnding = new RegExp(
  `_${oneOf(`FILES? PATH DIR FOLDER UR[LI] ENDPOINT HOST PORT SOCK(?:ET)? NAMES? NAMESPACE REF FIELD HEADER PARAM PREFIX TYPE KIND MODE METHOD
    ALG(?:ORITHM)? ENCRYPTION ENCODING PROVIDER MANAGER STORE BACKEND DRIVER TABLE COLUMN ISSUER AUDIENCE SCOPES? REGION VERSION POLICY USER(?:NAME)?
    ENABLED? REQUIRED TTL EXPIR\\w+ LIFETIME DURATION TIMEOUT INTERVAL AGE MS SECONDS MINUTES HOURS DAYS LENGTH SIZE LIMIT COUNT ROUNDS COST`)}$`,
);
const switchOrLimit = new RegExp(`^${oneOf("MAX MIN NUM USE ENABLE DISABLE ALLOW SKIP NO")}_`);

/** Keys of data structures and of projects, the names of Kubernetes objects, the directives of proxies, and other words with such an end. */
const otherThing = new RegExp(
  `${oneOf(`PUBLIC PARTITION SORT SHARD CACHE ROUTING IDEMPOTENCY PRIMARY FOREIGN TOPOLOGY LOCK QUEUE STREAM LABEL PROJECT PLAN STEP
    HOT MON TUR VAL`)}_?KEYS?$|EXISTING|PULL_?SECRET|(?:PROXY|CGI|SGI|GRPC)_PASS$|(?:BY|COM)PASS$|(?:DESKTOP|XDG|TERM)_SESSION`,
);

/** `auth.secretKey` and `auth-secret-key` are both AUTH_SECRET_KEY. */
export function variableNameFor(name: string): string {
  return name
    .replace(/([a-z\d])([A-Z])/g, "$1_$2")
    .replace(/[\W_]+/g, "_")
    .replace(/^_|_$/g, "")
    .toUpperCase();
}

/** Whether a setting with this name holds a credential: `ADMIN_PASSWORD`, `auth.secretKey`, `--api-key`, `passwords.anna`. */
export function namesCredential(name: string): boolean {
  // In capitals, this is the shell's working directory.
  if (name === "pwd" || name === "Pwd") return true;
  const plain = variableNameFor(name).replace(/(?:_?\d+|_VALUE|_(?:OLD|NEW|TEST|LIVE|DEV|PROD|HEX|BASE64|B64|PEM|JSON))$/, "");
  if (otherThing.test(plain) || switchOrLimit.test(plain)) return false;
  return credentialEnding.test(plain) || (credentialWord.test(plain) && !describingEnding.test(plain));
}
