/** A page that prints what its DOM does, and the lines that Chromium prints for it. dom.browser.ts keeps those correct. */

/** Expressions about `p`, a new element with three children, and what each gives or throws. */
const calls: Readonly<Record<string, string>> = {
  'p.classList.add("a", "")': "SyntaxError",
  'p.classList.toggle("a b")': "InvalidCharacterError",
  'p.classList.toggle("a", false)': "false",
  'p.querySelector("#1")': "SyntaxError",
  'p.closest("a.-1")': "SyntaxError",
  'p.matches("")': "SyntaxError",
  'document.querySelectorAll("[data-id=1]")': "SyntaxError",
  'document.createDocumentFragment().querySelector("[id=a.b]")': "SyntaxError",
  [String.raw`p.querySelector("#\\31 a, #--1, #\u00e9, [href='#1'], [id=a], [id^=\"'.\"]")`]: "null",
  'p.querySelector(":is(#1, b)")': "null",
  'document.createElement("<li>")': "InvalidCharacterError",
  'p.insertAdjacentHTML("end", "a")': "SyntaxError",
  '(p.insertAdjacentHTML("beforeEnd", "a"), p.textContent)': "a",
  "((p.textContent = 0), p.textContent)": "0",
  "((p.innerText = 5), p.textContent)": "5",
  "((p.innerHTML = null), p.childNodes.length)": "0",
  '((p.innerHTML = "<select><option>4<option>5</select>"), (p.firstChild.value = 5), p.firstChild.selectedIndex)': "1",
  '[5, null, undefined].map((value) => typeof Object.assign(document.createElement("textarea"), { value }).value)':
    "string,string,string",
  '[1, undefined].map((checked) => Object.assign(document.createElement("input"), { checked }).checked)': "true,false",
  '["data", "nodeValue", "textContent"].map((name) => Object.assign(new Text("a"), { [name]: null }).length)': "0,0,0",
  '(p.insertAdjacentText("beforeend", 0), p.classList.add(5), [p.textContent, p.classList.contains(5)])': "0,true",
  'Object.assign(document.createElement("input"), { type: "number" }).setSelectionRange(0, 0)': "InvalidStateError",
  "(p.childNodes.forEach((a) => a.remove()), p.children.length)": "1",
  '(Array.from(p.getElementsByTagName("a"), (a) => a.remove()), p.children.length)': "1",
  '[new Text(), document.createComment(""), $("form")].map((node) => node.constructor.name)': "Text,Comment,HTMLFormElement",
  '(p.setAttribute("onclick", "remove(this)"), (window.remove = (p) => (p.id = "own")), p.click(), p.id)': "own",
  '["1a", "-1", "a b", "a,b", ":r1:", `"(`].map((id) => ((p.lastChild.id = id), p.querySelectorAll("#" + CSS.escape(id)).length))':
    "1,1,1,1,1,1",
  '((p.className = "2xl:a w-1/2"), p.matches(`p.${CSS.escape("2xl:a")}.${CSS.escape("w-1/2")}:not(#${CSS.escape("1")})`))':
    "true",
  '((p.title = `1 "a"`), [`[title=${CSS.escape(p.title)}]`, `[title="${CSS.escape(p.title)}"]`].map((one) => p.matches(one)))':
    "true,true",
  '(p.setAttribute("data-done", ""), [p.dataset.hasOwnProperty("done"), p.dataset.hasOwnProperty("a"), Object.keys(p.dataset), "valueOf" in p.dataset])':
    "true,false,done,true",
  '((p.innerHTML = "<svg></svg>"), p.firstChild.insertAdjacentHTML("beforeend", "<g><rect/><text>a</text></g>"), [p.querySelector("g").children.length, p.querySelector("text") instanceof SVGElement])':
    "2,true",
  '((p = document.createElement("textarea")), p.insertAdjacentHTML("beforeend", "a &amp; <b>c</b>"), p.value)': "a & <b>c</b>",
  '((p.innerHTML = "<svg><foreignObject></foreignObject></svg>"), (p = p.firstChild.firstChild), p.insertAdjacentHTML("beforeend", "<input>"), p.firstChild)':
    "[object HTMLInputElement]",
  '(new MessageEvent("message", { data: 1 }).data = 2)': "TypeError",
  'p.insertAdjacentHTML("afterend", "a")': "NoModificationAllowedError",
  '[$("input"), $("a").toString().endsWith("/other")]': "[object HTMLInputElement],true",
  '(new KeyboardEvent("keydown").key = "a")': "TypeError",
  '((p.onclick = (event) => (p.id = Reflect.set(event, "clientX", 1))), p.click(), p.id)': "false",
  "[shadowed, window.shadowed, EventSource.isOwn, Option, inBlock(), history.length > 0, wrapped(), word.name]":
    "2,1,true,own,3,true,first!,word",
  "(window.indexedDB = null)": "TypeError",
  "(history = [])": "TypeError",
  '[calls, Reflect.deleteProperty(window, "calls")]': "1,2,4,5,5,6,7,7,false",
  'Object.defineProperty(window, "document", { value: p })': "TypeError",
  "(indexedDB = null)": "TypeError",
  "[escape(), TextDecoder, (moveOrigin(), origin), window.origin === location.origin]": "own,own,moved,true",
  "[typeof status, ownUrl === URL, kept(), added()]": "string,true,first,second",
  "((window.gone = 1), delete window.gone, [window.gone, typeof gone])": ",undefined",
  '((p = new KeyboardEvent("keydown", { key: "a" })), [{ ...p }.key, (() => { for (const name in p) if (name === "key") return p[name]; })()])':
    ",a",
  '["Pointer", "Wheel", "Mouse", "Input", "Focus", "UI", "Submit", "PopState", "HashChange", "Clipboard", "Animation"].every((name) => [1, 2].every(() => new window[`${name}Event`]("a").type === "a"))':
    "true",
  '[fromFile, window.fromFile, "fromFile" in window, window.total, bump(), total, label()]': "loading,,false,6,7,7,second",
  "new Notification()": "TypeError",
  'new Notification("a", { actions: [{ action: "b", title: "c" }] })': "TypeError",
  'new Notification("a", { renotify: true })': "TypeError",
  'new Notification("a", { silent: true, vibrate: [1] })': "TypeError",
  'new Notification("a", { dir: "up" })': "TypeError",
  'new Notification("a", { renotify: true, tag: "b", actions: [] }).tag': "b",
  'new File([], "a", 5)': "TypeError",
  '(p.dataset["item-id"] = 1)': "SyntaxError",
  '((p.dataset.itemId = 1), [p.dataset.itemId, p.dataset.itemID, p.dataset["item-id"], "item-id" in p.dataset])': "1,,,false",
  "((p.dataset.itemID = 1), [p.getAttributeNames(), JSON.stringify(p.dataset)])": 'data-item-i-d,{"itemID":"1"}',
  '((p.innerHTML = "<form id=g><input name=title value=a><input name=id value=b></form>"), [p.firstChild.title.value, p.querySelector("#g").id.value])':
    "a,b",
  '((p.innerHTML = "<form><button id=reset></button></form>"), p.firstChild.reset())': "TypeError",
  '((p.innerHTML = "<form><input><button id=reset type=reset></button></form>"), document.body.append(p), (p.firstChild[0].value = "a"), p.firstChild.reset.click(), p.remove(), p.firstChild[0].value.length)':
    "0",
  '((p = document.createElement("tbody")), [p.rows, p.insertAdjacentHTML("beforeend", "<tr><td>a</td></tr>")][0][0].cells.length)':
    "1",
  '((p.innerHTML = "<table><tr><td>a</table>"), p.querySelector("td").insertAdjacentHTML("beforebegin", "<td>b<td>c"), p.querySelector("table").insertAdjacentHTML("beforeend", "<tr><td>d"), [p.textContent, p.querySelectorAll("td").length])':
    "bcad,4",
  '((p.innerHTML = "<table><tr><td>a</table>"), (p.querySelector("tr").outerHTML = "<tr><td>b</td></tr>"), p.querySelector("tbody").innerHTML)':
    "<tr><td>b</td></tr>",
  '(p.insertAdjacentHTML("afterbegin", "a<b>b</b>c"), p.lastChild.insertAdjacentHTML("afterend", "d<b>e</b>"), p.textContent)':
    "abcde",
  '((p.firstChild.outerHTML = "x<b>y</b>z"), p.innerHTML)': "x<b>y</b>z<a></a><a></a>",
};

export const domFiles: Readonly<Record<string, string>> = {
  "index.html": `<!doctype html>
    <html><head><title>Probe</title>
      <script>var fromInline = document.readyState; function greet(text) { console.log("attribute", text); }</script>
      <script defer src="/deferred.js"></script>
      <script src="/classic.js"></script>
      <script>var total = 1; function bump() { return ++total; } function word() { return "first"; } function label() { return word(); }</script>
      <script>let shadowed = 1; window.shadowed = shadowed++; class EventSource { static isOwn = true; } const Option = "own";
        var history = [], unset
        (function () {})(); if (true) { function inBlock() { return 3; } } function base() { return "old"; } function wrapped() { return base(); }</script>
      <script>function base() { return "first"; } base = ((inner) => () => inner() + "!")(base);</script>
      <script>var status = 1, URL = window.URL || window.webkitURL, ownUrl = URL, added; function kept() { return "first"; }</script>
      <script>if (typeof kept !== "function") { function kept() { return "second"; } } if (!added) { function added() { return "second"; } }</script>
      <script>function escape() { return "own"; } const TextDecoder = "own"; let origin = "own"; function moveOrigin() { origin = "moved"; }</script>
      <script>var calls = []; if (calls) { init(); function init() { calls.push(1); } }</script>
      <script>if (calls) { init(); function init() { calls.push(2); } }</script>
      <script>if (calls){init();function init(){calls.push(3)}function init(){calls.push(4)}}switch (1) { case 1: init(); function init() { calls.push(5); } }</script>
      <script>if (calls) { async function init() {} } init(); if (calls) function init() { calls.push(6); } init();</script>
      <script>if(calls){switch(typeof init){case "function":function init(){calls.push(7)}}function wrapped(){init();return base()}}wrapped();
        { const init = 0; if (calls) { function init() {} } } init(); function wrapped() { return base(); } wrapped = () => base();</script>
      <script>"use strict"; var total, { step } = { step: 2 }; for (var n of [step, 3]) total += n; function word() { return "second"; }</script>
      <script>addEventListener("error", (event) => (event.preventDefault(), console.log("clash", event.error.name)), { once: true });</script>
      <script>console.log("never"); const total = 0;</script>
      <script>addEventListener("error", (event) => (event.preventDefault(), console.log("reserved", event.error.name)), { once: true });</script>
      <script>console.log("never"); const top = 0;</script>
      <script id="head">console.log("head", String(document.body), document.currentScript.id);</script>
      <script type="application/json">{ "isData": true }</script>
      <script type="module">console.log("inline module", (function () { return this; })() === undefined);</script>
    </head><body onload="greet('load')">
      <form name="entry"><input name="item" value="a" /><label><input type="checkbox" name="done" /><b>done</b></label><button><i>Add</i></button></form>
      <a href="/other"><u>link</u></a><p onclick="greet(this.localName)"></p><details><summary>more</summary></details>
      <script>const late = [document.querySelector("p").localName, String(document.getElementById("last"))];</script>
      <script type="module" src="/main.js"></script><hr id="last">
    </body></html>`,
  "public/classic.js": `let fromFile = fromInline;
    cancelIdleCallback(requestIdleCallback(() => console.log("cancelled")));
    console.log("bare", setTimeout === window.setTimeout, fetch === window.fetch);
    try { ({ requestIdleCallback }).requestIdleCallback(() => {}); } catch (error) { console.log("method", error.name); }`,
  "public/deferred.js": 'console.log("deferred", late.join(), document.readyState, last.localName);',
  "public/data.json": '{ "public": true }',
  "main.js": `const $ = (selector) => document.querySelector(selector);
    const log = (...values) => console.log(values.join(" "));
    const next = (target, type) => new Promise((resolve) => target.addEventListener(type, resolve, { once: true }));
    log("classic", window.fromInline, fromFile, document.readyState, document.title);
    log("identity", $("p").ownerDocument === document, document.defaultView === window, $("p") instanceof EventTarget);
    log("named", last === $("hr"), window.last === last, entry === $("form"), document.entry === entry, typeof none, Array.isArray(Object.keys(entry)));
    last.ariaLabel = "line";
    log("aria", last.getAttribute("aria-label"));
    addEventListener("unhandledrejection", () => log("unhandled"));
    last.animate({ opacity: 0 }, 1000).cancel();
    for (const call of [${Object.keys(calls).map((code) => `(p) => ${code}`)}])
      try {
        log("call", String(call(Object.assign(document.createElement("p"), { innerHTML: "<a></a>".repeat(3) }))));
      } catch (error) {
        log("call", error.name);
      }
    const order = [];
    for (const [name, target] of Object.entries({ window, document, body: document.body, p: $("p") }))
      for (const capture of [false, true])
        target.addEventListener("ping", (event) => order.push(name + event.eventPhase + (event.currentTarget === target)), capture);
    $("p").dispatchEvent(new CustomEvent("ping", { bubbles: true }));
    log("phases", order);
    $("p").click();
    $("form").onsubmit = (event) => (log("submit", event.submitter.localName, new URLSearchParams(new FormData(event.target))), false);
    $("b").click();
    $("i").click();
    $("summary").click();
    log("details", $("details").open);
    document.addEventListener("click", (event) => event.preventDefault(), { once: true });
    $("u").click();
    log("prevented", location.pathname);
    addEventListener("error", (event) => (event.preventDefault(), log("error", event.error.message)));
    $("p").addEventListener("boom", () => { throw new Error("boom"); });
    $("p").dispatchEvent(new Event("boom"));
    const old = document.createEvent("CustomEvent");
    old.initCustomEvent("old", true, true, 7);
    document.addEventListener("old", (event) => log("old", event.detail, window.event === event));
    $("p").dispatchEvent(old);
    $("input").focus();
    log("focus", document.activeElement.name);
    document.cookie = "a=1";
    log("cookie", document.cookie, document.visibilityState);
    new MutationObserver((records) => log("mutation", records.length)).observe($("p"), { childList: true });
    $("p").append("text");
    customElements.define("x-item", class extends HTMLElement { connectedCallback() { log("connected"); } });
    document.body.append(document.createElement("x-item"));
    addEventListener("load", async () => {
      log("load", document.readyState, await (await fetch("/data.json")).text());
      history.pushState({ n: 1 }, "", "/list/1");
      history.pushState({ n: 2 }, "", "2");
      log("route", location.pathname, document.URL);
      history.back();
      log("back", location.pathname, (await next(window, "popstate")).state.n, location.pathname);
      location.hash = "top";
      log("hash", (await next(window, "hashchange")).newURL);
      log("animation", (await last.animate({ opacity: 0 }, 20).finished).playState);
      const note = new Notification(5, { body: 1 });
      log("notification", Notification.permission, note.title, note.body, note.data === null, (await next(note, "error")).type);
      log("permission", await Notification.requestPermission((state) => log("callback", state)), Notification.permission);
      log("end");
    });`,
};

export const domLines: readonly string[] = [
  "bare true true",
  "method TypeError",
  "clash SyntaxError",
  "reserved SyntaxError",
  "head null head",
  "deferred p,null interactive hr",
  "inline module true",
  "classic loading loading interactive Probe",
  "identity true true true",
  "named true true true true undefined true",
  "aria line",
  ...Object.values(calls).map((result) => `call ${result}`),
  "phases window1true,document1true,body1true,p2true,p2true,body3true,document3true,window3true",
  "attribute p",
  "submit button item=a&done=on",
  "details true",
  "prevented /",
  "error boom",
  "old 7 true",
  "focus item",
  "cookie a=1 visible",
  "connected",
  "mutation 1",
  "attribute load",
  'load complete { "public": true }',
  "route /list/2 https://app.test/list/2",
  "back /list/2 1 /list/1",
  "hash https://app.test/list/1#top",
  "animation finished",
  "notification default 5 1 true error",
  "callback denied",
  "permission denied denied",
  "end",
];
