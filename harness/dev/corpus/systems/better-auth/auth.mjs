import { organization } from "better-auth/plugins";
import pg from "pg";

export const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });

/** Real hashing would take most of a run's time. */
const password = {
  hash: async (text) => `hash of ${text}`,
  verify: async ({ hash, password }) => hash === `hash of ${password}`,
};

export const options = {
  database: pool,
  secret: "a secret that is only used in this example",
  baseURL: "http://api:3000",
  telemetry: { enabled: false },
  rateLimit: { enabled: false },
  advanced: { disableCSRFCheck: true, disableOriginCheck: true },
  emailAndPassword: { enabled: true, password },
  plugins: [organization({ requireEmailVerificationOnInvitation: false })],
};
