import { createServer } from "node:http";
import { createTRPCClient, httpBatchLink } from "@trpc/client";
import { initTRPC } from "@trpc/server";
import { createHTTPServer } from "@trpc/server/adapters/standalone";
import { createSchema, createYoga } from "graphql-yoga";
import { finish, listen } from "./probe.js";

const t = initTRPC.create();
const url = await listen(createHTTPServer({ router: t.router({ one: t.procedure.mutation(() => 1) }) }));
const schema = createSchema({ typeDefs: "type Query { two: Int }", resolvers: { Query: { two: () => 2 } } });
const yoga = await listen(createServer(createYoga({ schema })));
finish(
  await createTRPCClient({ links: [httpBatchLink({ url })] }).one.mutate(),
  await (await fetch(`${yoga}/graphql?query={two}`)).json(),
);
