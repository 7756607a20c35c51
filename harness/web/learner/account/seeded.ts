/** The accounts that an app may have from the start, according to its example environment and its seed files. */

/** Read access to a project. Paths are relative to its folder. */
export interface ProjectFiles {
  readonly files: readonly string[];
  text(path: string): string;
  isIgnoredByGit(path: string): boolean;
}

export interface Account {
  /** A user name or an email address. */
  readonly identity: string;
  readonly password: string;
  /** "the variables ADMIN_EMAIL and ADMIN_PASSWORD", or a file. */
  readonly source: string;
}

const maxAccounts = 8;
const ofServices = /DB|DATABASE|PG|POSTGRES|SQL|REDIS|MONGO|SMTP|(?:^|_)E?MAIL(?:ER)?_|AMQP|RABBIT|MINIO|S3/;

function accountsInEnvironment(env: Readonly<Record<string, string>>): Account[] {
  return Object.entries(env).flatMap(([name, password]) => {
    const prefix = /^(.*?)(?:PASSWORD|PASS|PWD)$/.exec(name)?.[1];
    if (prefix === undefined || password === "" || ofServices.test(prefix)) return [];
    const names = ["EMAIL", "USERNAME", "USER", "LOGIN", "NAME"].map((suffix) => prefix + suffix).concat(prefix.slice(0, -1));
    return names
      .filter((one) => env[one])
      .map((one) => ({ identity: env[one]!, password, source: `the variables ${one} and ${name}` }));
  });
}

/** Pairs each name or address with the password that is written nearest to it. */
function accountsInFile(source: string, text: string): Account[] {
  const find = (pattern: RegExp) =>
    [...text.matchAll(pattern)].slice(0, 50).map(({ 1: value, 2: other, index }) => ({ value: (value ?? other)!, index }));
  const passwords = find(
    /(?:password\w*["']?\s*[:=]|(?:hash\w*|crypt)\()\s*(?:[\w.]+\s*(?:\|\||\?\?)\s*)?["'`]([^"'`$\s][^"'`\s]{2,63})["'`]/gi,
  );
  const identities = find(/["'`]([\w.+-]+@[\w.-]+)["'`]|(?:user_?name|login)["']?\s*[:=]\s*["'`]([\w.-]+)["'`]/gi);
  return identities.flatMap(({ value: identity, index }) => {
    const [nearest] = passwords.toSorted((a, b) => Math.abs(a.index - index) - Math.abs(b.index - index));
    return nearest === undefined ? [] : [{ identity, password: nearest.value, source }];
  });
}

/** Those that look like an administrator's come first. */
export function seededAccounts(base: ProjectFiles, env: Readonly<Record<string, string>>): Account[] {
  const seeds = base.files.filter((file) => /seed|migrat|bootstrap/i.test(file) && /\.(?:[cm]?[jt]s|json|sql|ya?ml)$/.test(file));
  // The password is written into the app file, so it must not come from a file that is kept out of the repository.
  const inSeeds = seeds
    .map((file) => accountsInFile(file, base.text(file)))
    .filter(([one]) => one !== undefined && !base.isIgnoredByGit(one.source));
  const all = [...accountsInEnvironment(env), ...inSeeds.flat()];
  const isAdmin = ({ identity, source }: Account): number =>
    Number(/admin|root|super|owner/i.test(identity) || /ADMIN|ROOT/.test(source));
  const distinct = new Map(all.toReversed().map((account) => [`${account.identity} ${account.password}`, account]));
  return [...distinct.values()]
    .reverse()
    .sort((a, b) => isAdmin(b) - isAdmin(a))
    .slice(0, maxAccounts);
}
