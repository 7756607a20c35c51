/** The same small store as a protocol, in JavaScript and in Go. Each imports the edits of kinds.ts from another file. */

export const protocol = `import { edits } from "./edits.js";
export const protocol = {
  name: "store", description: "A store on one server.", transport: "datagram",
  roles: [{ name: "server", default: 1, min: 1 }], workloads: ["key-value"],
  client: { target: "any", tryMs: 300, timeoutMs: 300, retry: false },
  tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
  create(ctx) {
    const data = {};
    const waiting = new Map();
    let writes = 0;
    return {
      onStart() {
        if (!edits.includes("forgets")) Object.assign(data, ctx.disk.read("data"));
      },
      onMessage() {},
      onTimer: (name) => ctx.reply(waiting.get(name), null),
      onRequest(request) {
        const { f, key, value } = request.op;
        if (f === "read") return ctx.reply(request, data[key] ?? null);
        if (++writes > 2 && edits.includes("crashes")) throw new Error("too many writes");
        if (writes > 2 && edits.includes("drops")) return ctx.reply(request, null);
        if (edits.includes("harmless")) ctx.log("writing");
        data[key] = value;
        ctx.disk.write("data", { ...data });
        ctx.disk.sync();
        waiting.set("write " + writes, request);
        ctx.setTimer("write " + writes, edits.includes("harmless") ? 11 : 10);
      },
    };
  },
};
`;

const nodeStore = `import fs from "node:fs";
import { edits } from "./edits.js";
const isKept = !edits.includes("forgets") && fs.existsSync("state");
const data = isKept ? JSON.parse(fs.readFileSync("state", "utf8")) : {};
let writes = 0;
function put(key, value, done) {
  if (++writes > 2 && edits.includes("crashes")) throw new Error("too many writes");
  if (writes > 2 && edits.includes("drops")) return done();
  if (edits.includes("harmless")) console.error("writing");
  data[key] = value;
  fs.writeFileSync("draft", JSON.stringify(data));
  fs.renameSync("draft", "state");
  setTimeout(done, edits.includes("harmless") ? 11 : 10);
}
`;

export const nodeServer = `import { createServer } from "node:http";
${nodeStore}
createServer((request, response) => {
  const [, key, value] = request.url.split("/");
  if (value) put(key, value, () => response.end());
  else response.end(data[key]);
}).listen(8080);
`;

export const maelstromNode = `import { createInterface } from "node:readline";
${nodeStore}
createInterface({ input: process.stdin }).on("line", (line) => {
  const { src, dest, body: { type, msg_id, key, value } } = JSON.parse(line);
  const reply = (more) =>
    console.log(JSON.stringify({ src: dest, dest: src, body: { type: type + "_ok", in_reply_to: msg_id, ...more } }));
  if (type === "write") put(key, value, reply);
  else if (type === "read") reply(key in data ? { value: data[key] } : { type: "error", code: 20 });
  else reply();
});
`;

export const goServer = String.raw`package main

import (
	_ "embed"
	"net"
	"os"
	"strings"
	"time"

	"example.com/edits"
)

//go:embed assets/banner.txt
var banner string
var writes int

func has(edit string) bool { return strings.Contains(edits.List, edit) }

func put(path, value string) {
	if writes++; writes > 2 && has("crashes") {
		panic("too many writes")
	}
	if writes > 2 && has("drops") {
		return
	}
	delay := 10 * time.Millisecond
	if has("harmless") {
		println("writing")
		delay += time.Millisecond
	}
	time.Sleep(delay)
	os.WriteFile("/data/draft", []byte(value), 0o644)
	os.Rename("/data/draft", path)
}

func main() {
	println(banner)
	if has("forgets") {
		os.RemoveAll("/data/keys")
	}
	os.MkdirAll("/data/keys", 0o755)
	server, _ := net.Listen("tcp", ":8080")
	for {
		client, _ := server.Accept()
		request := make([]byte, 4096)
		size, _ := client.Read(request)
		if words := strings.Fields(string(request[:size])); len(words) > 1 {
			key, value, _ := strings.Cut(words[1][1:], "/")
			if value != "" {
				put("/data/keys/"+key, value)
			}
			stored, _ := os.ReadFile("/data/keys/" + key)
			client.Write([]byte("HTTP/1.0 200 OK\r\n\r\n" + string(stored)))
		}
		client.Close()
	}
}
`;

/** The fields of an app file that make it a client of `nodeServer` or `goServer`. */
export const httpClient = `
  ready: async ({ servers, signal }) => (await fetch("http://" + servers[0] + ":8080/x/", { signal })).ok,
  async operate({ f, key, value }, { server, signal }) {
    const url = "http://" + server + ":8080/" + key + "/" + (f === "read" ? "" : value);
    const text = await (await fetch(url, { signal })).text();
    return f === "read" ? JSON.parse(text || "null") : undefined;
  },`;
