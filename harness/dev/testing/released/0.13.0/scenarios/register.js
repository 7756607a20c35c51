// A register that is kept only in memory, so a crash loses an acknowledged write.
export const protocol = {
  name: "register", description: "", transport: "datagram", roles: [{ name: "server", default: 1, min: 1 }], workloads: ["register"],
  client: { target: "any", tryMs: 100, timeoutMs: 500, retry: false }, tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create(ctx) {
    let value = null;
    return {
      onMessage() {},
      onRequest(request) {
        if (request.op.f === "write") value = request.op.value;
        ctx.reply(request, value);
      },
    };
  },
};
