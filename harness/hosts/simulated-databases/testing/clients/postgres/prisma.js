import { PrismaPg } from "@prisma/adapter-pg";
import { PrismaClient } from "./prisma/generated/client.ts";
import { tour, url } from "./tour.js";

const prisma = new PrismaClient({ adapter: new PrismaPg({ connectionString: url, max: 2 }) });

await tour({
  insert: async () => await prisma.accounts.create({ data: { id: 1, balance: 1001 } }),
  codeOf: (error) => error.meta.driverAdapterError.cause.originalCode,
  undo: () =>
    prisma.$transaction(async (db) => {
      await db.accounts.updateMany({ data: { balance: 1002 } });
      throw new Error("undone");
    }),
  add: () =>
    prisma.$transaction(async (db) => {
      const [{ balance }] = await db.$queryRaw`select balance from accounts where id < ${1003} for update`;
      await db.accounts.updateMany({ where: { id: { lt: 1004 } }, data: { balance: balance + 100 } });
    }),
  read: async () => (await prisma.accounts.findFirst({ where: { id: { lt: 1005 } } })).balance,
});
