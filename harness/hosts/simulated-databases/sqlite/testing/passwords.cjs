// Prints what the packages for password hashes answer, as far as that is the same for every salt. It runs the same in Node and in the simulation.
const salt = Buffer.from("sixteen bytes ..");
const light = { memoryCost: 1024, timeCost: 2, parallelism: 2 };
const shape = (hash) => hash.replace(/[^$]{22,}/g, (part) => `<${part.length}>`);
const [bcrypt, rustBcrypt, argon2, rustArgon2] = [
  require("bcrypt"),
  require("@node-rs/bcrypt"),
  require("argon2"),
  require("@node-rs/argon2"),
];
const cycle = async (hash, verify) => [shape(hash), await verify(hash, "right"), await verify(hash, "wrong")];
const pepper = { secret: Buffer.from("pepper") };

const cases = [
  async () => cycle(await bcrypt.hash("right", 5), (hash, text) => bcrypt.compare(text, hash)),
  async () => cycle(bcrypt.hashSync("right", await bcrypt.genSalt(4, "a")), (hash, text) => rustBcrypt.verify(text, hash)),
  () => new Promise((done) => bcrypt.hash("right", 4, (error, hash) => done([error, bcrypt.getRounds(hash)]))),
  () => bcrypt.hash("p\u00e4ssword", "$2b$04$abcdefghijklmnopqrstuu"),
  () => bcrypt.compareSync(`${"x".repeat(72)}a`, bcrypt.hashSync(`${"x".repeat(72)}b`, 4)),
  () => bcrypt.compare("right", "no hash"),
  () => bcrypt.compare("right", bcrypt.hashSync("right", 4).replace("2b", "2y")),
  () => bcrypt.compare(undefined, "no hash"),
  () => bcrypt.hash(5, 4),
  () => bcrypt.hash("right", "10"),
  async () => cycle(await rustBcrypt.hash("right", 4), (hash, text) => bcrypt.compare(text, hash)),
  () => rustBcrypt.hash("right", 4, salt),
  () => rustBcrypt.verify("right", "no hash"),
  async () => cycle(await argon2.hash("right"), argon2.verify),
  async () => cycle(await argon2.hash("right", { ...light, ...pepper }), (hash, text) => rustArgon2.verify(hash, text, pepper)),
  async () => argon2.verify(await argon2.hash("right", { ...light, ...pepper }), "right"),
  ...[0, 1, 2].map((type) => () => argon2.hash("right", { ...light, ...pepper, type, salt, associatedData: salt })),
  () => argon2.hash("right", { ...light, salt, raw: true, hashLength: 8 }),
  async () => [light, {}].map(argon2.needsRehash.bind(null, await argon2.hash("right", light))),
  () => argon2.verify("no hash", "right"),
  () => argon2.verify(bcrypt.hashSync("right", 4), "right"),
  async () => cycle(await rustArgon2.hash("right"), argon2.verify),
  () => rustArgon2.hash("right", { ...light, salt, algorithm: rustArgon2.Algorithm.Argon2i, version: 0, outputLen: 20 }),
];

(async () => {
  for (const [i, one] of cases.entries())
    console.log(
      i,
      JSON.stringify(
        await Promise.resolve()
          .then(one)
          .catch((error) => error.message),
      ),
    );
})();
