/** All services, by the name that `seedquake/app` gives their roles: a new one needs a line here. */

import type { Service } from "../simulated-databases/service.ts";

/** Each is loaded only for an app that uses it. */
export const services: Readonly<Record<string, () => Promise<Service>>> = {
  postgres: async () => (await import("../simulated-databases/postgres/service.ts")).postgresService,
  redis: async () => (await import("../simulated-databases/redis/service.ts")).redisService,
  httpStub: async () => (await import("./stubs/http-stub.ts")).httpStubService,
  smtp: async () => (await import("./stubs/smtp.ts")).smtpService,
};
