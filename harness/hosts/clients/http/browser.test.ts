import { expect, it } from "vitest";
import { type Handler, start } from "../testing/http-service.ts";
import { CookieJar } from "./cookies.ts";
import { extrasIn } from "./forms.ts";
import { RedirectWatch } from "./redirect-watch.ts";

const form = { write: { post: "/items", form: { name: "$value" } }, read: "/items" };
const ok: Handler = (_, response) => response.end();

it("sends a form with the Accept and Origin of a browser, and JSON with neither", async () => {
  const headersOf = async (...given: Parameters<typeof start>) => {
    const { operate, seen } = await start(...given);
    await operate({ f: "submit", job: 1 });
    const { accept, origin } = seen.at(-1)!.headers;
    return [accept!.split(",")[0], origin];
  };
  expect(await headersOf(form, ok, {}, "http://web:80/")).toEqual(["text/html", "http://web"]);
  expect(await headersOf({ ...form, headers: { origin: "https://shop" } }, ok)).toEqual(["text/html", "https://shop"]);
  expect(await headersOf({ ...form, write: { post: "/items", json: "$value" } }, ok)).toEqual(["*/*", undefined]);
});

it("repeats a write after a 307, but only at a path to which it was sent without faults", async () => {
  let location = "http://shop.example/items/";
  const { operate, seen } = await start(form, ({ method, path }, response) =>
    method === "POST" && path === "/items" ? response.writeHead(307, { location }).end() : response.end(),
  );
  expect(await operate({ f: "submit", job: 1 })).toBe("HTTP 200");
  expect(seen.at(-1)).toMatchObject({ method: "POST", path: "/items/", body: "name=sq0000001x" });
  location = "/maintenance";
  expect(await operate({ f: "submit", job: 2 })).toBe("error: HTTP 307 to /maintenance");
});

it("takes no 308 for an acknowledgement", async () => {
  const handle: Handler = ({ method }, response) =>
    method === "POST" ? response.writeHead(308, { location: "https://web/items" }).end() : response.end();
  await expect(start(form, handle)).rejects.toThrow("`write` gave HTTP 308 to https://web/items; it was not performed");
});

it("takes the fields of the form that has the given ones", () => {
  const page = `<!-- <form method=post><input name=name><input type=hidden name=old value=1></form> -->
    <form method="post"><input type="hidden" name="delete" value="7"><button>Delete</button></form>
    <form method=POST action="/items/" id=add><input name="name"><input name=note><input name=size value="1 &amp; 2">
      <input type=hidden name="tag[]" value=a><input type=hidden name="tag[]" value=b><input name=off value=1 disabled>
      <fieldset disabled><fieldset></fieldset><input name=locked value=1></fieldset>
      <input type=checkbox name=public checked><input type=checkbox name=urgent value=1>
      <select name=kind><option>a<option selected value=k>b</select><select name=first><option> x </option><option>y</select>
      <textarea name=text>\nhi</textarea><button type=button name=no>x</button><input type=submit name=commit value=Add></form>
    <input type=hidden form=add name=outside value=1>`;
  const sent = (html: string) => extrasIn(html, "/items", "/items", ["name"]).fields.map((pair) => pair.join("="));
  expect(sent(page).join()).toBe("name=,note=,size=1 & 2,tag[]=a,tag[]=b,public=on,kind=k,first=x,text=hi,outside=1,commit=Add");
  expect(sent(page.split("<form method=POST")[0]!)).toEqual([]);
});

it("chooses a form by the query of its action, and by the attributes of its buttons", () => {
  const page = `<form method=post action="?/rename"><input name=title required><input type=hidden name=id value=7></form>
    <form method=post action="?/create"><input name=title required><input type=hidden name=list value=1>
      <button name=op value=save></button><button name=draft value=1></button><button name=copy formaction=/copies></button></form>`;
  const sent = (target: string, ...given: string[]) => extrasIn(page, "/items", target, ["title", ...given]).fields.join(" ");
  expect(sent("/items?/rename")).toBe("id,7");
  expect(sent("/items?/create")).toBe("list,1 op,save");
  expect(sent("/items?/create", "draft")).toBe("list,1 draft,1");
  expect(sent("/copies")).toBe("list,1 copy,");
});

it("sends a multipart form that Node.js can parse", async () => {
  const page = '<form method=post enctype="multipart/form-data"><input name=name><input type=file name=photo></form>';
  const { operate, seen } = await start(form, (_, response) => response.end(page));
  await operate({ f: "submit", job: 1 });
  const { body, headers } = seen.at(-1)!;
  const data = await new Response(body, { headers: { "content-type": headers["content-type"]! } }).formData();
  expect([[...data.keys()], data.get("name")]).toEqual([["photo", "name"], "sq0000001x"]);
  expect(body).toContain('name="photo"; filename=""');
});

it("keeps a script away from cookies with HttpOnly, and takes its text as it is", () => {
  const jar = new CookieJar();
  jar.add(["id=1; HttpOnly"], "/", 0);
  jar.add(["id=2", "id=; Max-Age=0", "own=1; HttpOnly", "city=Málaga", `big=${"x".repeat(4_094)}`], "/", 0, "script");
  expect([jar.pairsFor("/", 0).join(" "), jar.pairsFor("/", 0, "script").join(" ")]).toEqual(["id,1 city,Málaga", "city,Málaga"]);
});

it.each([
  ['<form method=post><input type=hidden name=name value="x&plus;y"></form>', "x+y"],
  ["<form method=post><textarea name=name>a < b</textarea></form>", "a < b"],
  ["<form method=post><textarea name=name>a\r\nb</textarea></form>", "a\r\nb"],
  ['<form method=post><input type=hidden name=name value="?a=1&copy=2"></form>', "?a=1&copy=2"],
  ["<table><form method=post><tr><td><input name=name value=1></td></tr></form></table><input name=name value=2>", "1"],
  ["<form method=post><template><input name=name value=1></template><noscript><input name=name value=2></noscript>", "2"],
])("sends the field of %s as a browser without scripts does", (page, value) => {
  expect(extrasIn(page, "/", "/", ["name"]).fields).toEqual([["name", value]]);
});

it.each([
  ['"state": "envoyé/1"', '{"name":"sq0000001x","state":"envoy\\u00e9\\/1"}'],
  ["<l'été>", "sq0000001x &lt;l&#039;&eacute;t&#xE9;&gt;"],
  ["a &amp; b", "sq0000001x a &amp; b"],
  ["C:\\new", '"sq0000001x C:\\\\new"'],
])("finds %s in %s", async (contains, body) => {
  const keys = { write: { ...form.write, contains }, read: { get: "/items/$value", contains } };
  const { operate } = await start(keys, ({ path }, response) => response.end(path.includes("sq8") ? "" : body));
  expect([await operate({ f: "submit", job: 1 }), await operate({ f: "done", job: 1 })]).toEqual(["HTTP 200", [1]]);
});

it("ignores an invalid date of a cookie, and returns its UTF-8 unchanged", () => {
  const jar = new CookieJar();
  jar.add(["a=1; expires=0", Buffer.from("b=é").toString("latin1"), "c=1; expires=Thu, 01-Jan-70 00:00:01 GMT"], "/", 2e12);
  expect(jar.pairsFor("/", 2e12).join(" ")).toBe("a,1 b,é");
});

it.each([
  [200, [302, 302, 302], true, 1],
  [200, [302, 302, 302], false, 0],
  [200, [302, 200, 302, 302], true, 0],
  [302, [200, 302, 302, 302], true, 0],
])("after a first %d, warns of the responses %j if isFinal is %s: %d", (first, later, isFinal, count) => {
  const [watch, warnings] = [new RedirectWatch(), [] as string[]];
  const respond = (status: number, i: number) =>
    watch.onResponse("GET", `/items/${i}`, { status, headers: { location: "/login" }, setCookies: [], body: "" });
  respond(first, 9);
  watch.operation = { isFinal, observe: ({ text }) => warnings.push(text) };
  later.forEach(respond);
  expect(warnings).toHaveLength(count);
});

it("accepts redirects to the same path on another server", () => {
  const [watch, seen] = [new RedirectWatch(), [] as unknown[]];
  watch.operation = { isFinal: true, observe: (observation) => seen.push(observation) };
  for (const status of [200, 307, 307, 307])
    watch.onResponse("PUT", "/keys/a?x", { status, headers: { location: "http://n2/keys/a?x" }, setCookies: [], body: "" });
  expect(seen).toEqual([]);
});
