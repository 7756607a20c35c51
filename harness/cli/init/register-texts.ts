/** What `init` writes for a server whose requests it cannot learn: a scenario with a register, and an `operate` to fill in. */

/** `otherwise` ends the sentence that says what to do for a server without an HTTP API. */
export const registerOperateText = (
  otherwise: string,
): string => `  // TODO: perform one operation on a register. For a server without an HTTP API, ${otherwise}
  // Send it to \`server\`. To keep connections, add connect(server) above, whose result is passed here as \`connection\`.
  async operate(op, { server, signal }) {
    // const url = \`http://\${server}:8080/keys/x\`;
    // if (op.f === "read") return (await fetch(url, { signal })).json(); // null if nothing was written
    // const response = await fetch(url, { method: "PUT", body: JSON.stringify(op.value), signal });
    // if (response.ok) return;
    throw new Error("operate is not filled in yet");
  },
`;

export function registerScenarioText(name: string): string {
  return `description: ${name} behaves as one register under the faults that it tolerates
app: ./${name}.app.ts
workload: { register: { operations: 100, within: 3s, mix: { read: 1, write: 1, cas: 0 } } }
# If it keeps acknowledged writes on its disk, this adds kills and power cuts:
# supports: [persistence]
faults: [tolerated]
runs: 20
`;
}
