export const protocol = {
  name: "toy", description: "", transport: "datagram", roles: [{ name: "server", default: 1, min: 1 }], workloads: ["register"],
  client: { target: "any", tryMs: 100, timeoutMs: 500, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  options: { bug: { default: "rejection", choices: ["rejection", "early"], doc: "What is wrong." } },
  create(ctx, { bug }) {
    if (bug === "early") ctx.log("too early");
    let value = null;
    return {
      onMessage() {},
      onRequest(request) {
        if (request.op.f === "write") value = request.op.value;
        if (request.op.f === "write") void Promise.reject(new Error("the backup has failed"));
        ctx.reply(request, value);
      },
    };
  },
};
