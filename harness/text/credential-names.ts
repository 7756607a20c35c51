/** The one rule for whether the name of a variable, a setting, a flag, a header or a parameter is that of a credential. */

const oneOf = (words: string): string => `(?:${words.trim().split(/\s+/).join("|")})`;

/** A name ends in one of these, also without a separator, as in PGPASSWORD and `requirepass`. */
const joinedEnding = oneOf(`PASS PASSWOR[DT] PASSWD PASSPHRASE PASSCODE SECRET TOKEN AUTH AUTHORIZATION COOKIE CREDENTIAL
  SIGNATURE JWT SESSION(?:_?ID)? WEBHOOK(?:_UR[LI])? KEY_(?:ID|BASE)
  (?:SECRET|ACCESS|API|APP|AUTH|PRIVATE|ENCRYPTION|SIGNING|MASTER|SHARED|LICENSE|SUBSCRIPTION)_?KEY`);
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
    ENABLED? REQUIRED TTL EXPIR\\w+ LIFETIME DURATION TIMEOUT INTERVAL AGE MS SECONDS MINUTES HOURS DAYS LENGTH SIZE LIMIT COUNT ROUNDS COST
    STRATEGY FORMAT PATTERN TEMPLATE SUBJECT RATE`)}$`,
);

/** The setting belongs to a feature that deals with credentials, as PASSWORD_RESET_QUEUE does. */
const settingOfFeature = new RegExp(
  `(?:PASSWORD|SECRET|TOKEN|KEY)S?_${oneOf("RESET RECOVERY CHANGE REFRESH RENEWAL ROTATION REVOCATION VALIDATION VERIFICATION CLEANUP CACHE BUCKET")}_`,
);

/** Limits and switches, the names of Kubernetes objects, the directives of proxies, and other words with such an end. */
const otherThing =
  /^(?:MAX|MIN|NUM)_\w*TOKENS$|^ALLOW_EMPTY_|EXISTING_?SECRET$|PULL_?SECRET|(?:PROXY|CGI|SGI|GRPC)_PASS$|(?:BY|COM)PASS$|(?:DESKTOP|XDG|TERM)_SESSION|(?:PUBLIC|IDEMPOTENCY)_?KEYS?$|(?:MON|TUR|VAL)KEYS?$/;

/** These are usually the keys of data structures or projects. */
const keyOfData = new RegExp(
  `(?:^|_)${oneOf("PARTITION SORT SHARD CACHE ROUTING FOREIGN TOPOLOGY LOCK QUEUE LABEL PROJECT PLAN STEP")}_?KEYS?$`,
);

/** `auth.secretKey` and `auth-secret-key` are both AUTH_SECRET_KEY. */
export function variableNameFor(name: string): string {
  return name
    .replace(/([a-z\d])([A-Z])/g, "$1_$2")
    .replace(/[\W_]+/g, "_")
    .replace(/^_|_$/g, "")
    .toUpperCase();
}

/** "key": it ends in that word, as STRIPE_KEY and REDIS_KEY do, so only the value can tell. "data-key": a credential is possible, but unlikely. */
export function kindOfName(name: string): "credential" | "key" | "data-key" | undefined {
  // In capitals, this is the shell's working directory.
  if (name === "pwd" || name === "Pwd") return "credential";
  const plain = variableNameFor(name).replace(
    /(?:(?:_V|_)?\d+|_VALUE|_(?:OLD|NEW|TEST|LIVE|DEV|PROD|HEX|BASE64|B64|PEM|JSON))$/,
    "",
  );
  if (otherThing.test(plain)) return undefined;
  if (credentialEnding.test(plain)) return "credential";
  if (credentialWord.test(plain) && !describingEnding.test(plain))
    return settingOfFeature.test(plain) && !/KEYS?$/.test(plain) ? "data-key" : "credential";
  if (!/KEYS?$/.test(plain)) return undefined;
  return keyOfData.test(plain) ? "data-key" : "key";
}

/** Whether a setting with this name may hold a credential: `ADMIN_PASSWORD`, `auth.secretKey`, `--api-key`, `passwords.anna`. */
export function namesCredential(name: string): boolean {
  const kind = kindOfName(name);
  return kind === "credential" || kind === "key";
}
