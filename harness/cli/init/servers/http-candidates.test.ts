import { expect, it } from "vitest";
import { storeClients } from "../../../hosts/clients/index.ts";
import { controller, object, podSpec, read } from "../../../hosts/containers/kubernetes/manifests/testing/samples.ts";
import type { Project } from "../../../hosts/images/compose/model.ts";
import { inletsIn as composeInlets } from "../compose/inlets.ts";
import { candidatesOf, urlOf } from "../http/candidates.ts";
import { inletsIn } from "../kubernetes/inlets.ts";
import { describeWorkloads } from "../kubernetes/workloads.ts";
import { recognize } from "../stores/recognize.ts";
import type { DescribedService, Inlet } from "../stores/stack.ts";

function urlsOf(services: readonly DescribedService[], inlets: Inlet[]): string[] {
  const stack = { roles: [], variables: [], secrets: [{ KEY: "correct-horse" }], inletsOf: () => inlets };
  const all = candidatesOf(stack, services, recognize(services, stack, storeClients));
  return all.filter(({ hostHeader }) => hostHeader !== "localhost").map(urlOf);
}

/** All ports are published. */
function composeUrls(written: Record<string, Partial<DescribedService>>, labels = {}): string[] {
  const services = Object.entries(written).map(([name, own]): DescribedService => {
    return { name, image: name, command: [], env: {}, ports: [], files: {}, needs: [], hostnames: [name], ...own };
  });
  const entries = services.map(({ name, ports }) => [name, { labels, ports: ports.map((target) => ({ target })) }]);
  return urlsOf(services, composeInlets({ services: Object.fromEntries(entries) } as Project, services));
}

const checked = (command: string) => ({ checks: [{ title: "health check", command }] });

it.each([
  ["curl -fsS http://localhost:7000/up?a=1 || exit 1", "http://web:7000/up?a=1"],
  ["wget -qO- 127.0.0.1:$PORT/up", "http://web:7001/up"],
  [`curl -k https://user:pw@$(hostname -i):\${OTHER:-444}`, "https://web:444/"],
  ["curl -H 'Host: shop.test' localhost/up", "http://web/up#host=shop.test"],
  [`python -c "urlopen('http://web:81/up')"`, "http://web:81/up"],
  ["exec 3<>/dev/tcp/localhost/82; echo 'GET /up HTTP/1.0' >&3", "http://web:82/up"],
  ["sh /check.sh", "http://web:83/up"],
  ["curl localhost/up?token=abc", "http://web/"],
  ["curl localhost/correct-horse/up", "http://web/"],
  ["curl localhost/up?k=$UP_TOKEN", "http://web/"],
  ["curl http://other/up", undefined],
])("reads the health check %s", (command, url) => {
  const files = { "/check.sh": "# curl localhost:1\ncurl localhost:83/up" };
  expect(composeUrls({ web: { ...checked(command), env: { PORT: "7001", UP_TOKEN: "short" }, files } })[0]).toBe(url);
});

it("prefers what the proxy passes on, and takes no store or tool for the application", () => {
  const files = { "/n.conf": "location / { root /www; }\nlocation /api/ { proxy_pass http://api/; }" };
  const urls = composeUrls({
    adminer: { ports: [8080], needs: ["redis"] },
    api: { image: "flask-redis", ports: [80], needs: ["redis"], ...checked("curl localhost/up") },
    elasticsearch: checked("curl localhost:9200"),
    metrics: { image: "redis_exporter", ports: [80] },
    minio: checked("curl localhost:9000/live"),
    nginx: { ports: [80], needs: ["redis"], files, ...checked("curl localhost/own") },
    redis: { ports: [6379] },
  });
  const paths = ["nginx/api/up", "nginx/api/", "nginx/up", "nginx/", "nginx/own", "api/up", "api/"];
  expect(urls).toEqual(paths.map((path) => `http://${path}`));
});

it("prefers a published back end to a front end that is no proxy", () => {
  const urls = composeUrls({ pages: { ports: [80], needs: ["api"] }, api: { ports: [80], needs: ["redis"] }, redis: {} });
  expect(urls).toEqual(["http://api/", "http://pages/"]);
});

it("follows the labels of Traefik", () => {
  const labels = {
    "traefik.http.routers.a.rule": "Host(`shop.test`) && PathPrefix(`/a`)",
    "traefik.http.services.a.loadbalancer.server.port": "81",
  };
  expect(composeUrls({ web: {} }, labels)[0]).toBe("http://web:81/a#host=shop.test");
});

const backend = { service: { name: "front", port: { name: "main" } } };
const rule = { matches: [{ path: { value: "/a" } }], backendRefs: [{ name: "front", port: 81 }] };

it.each([
  ["Ingress", { rules: [{ host: "*.test", http: { paths: [{ path: "/a(/|$)(.*)", backend }] } }] }, "/a#host=www.test"],
  ["Ingress", { defaultBackend: backend }, "/"],
  ["Ingress", { rules: [7, { http: "wrong" }] }, "/ready"],
  ["HTTPRoute", { hostnames: ["shop.test"], rules: [rule] }, "/a#host=shop.test"],
  ["Route", { host: "shop.test", to: { name: "front" }, port: { targetPort: 7000 } }, "/#host=shop.test"],
])("goes where the %s leads: %j", (kind, spec, ending) => {
  const ports = [
    { name: "http-metrics", port: 80 },
    { name: "main", port: 81, targetPort: 7000 },
  ];
  const objects = [
    object(kind, "outer", { spec }),
    object("Service", "front", { spec: { selector: { app: "web" }, ports } }),
    controller("Deployment", "web", {}, podSpec({ readinessProbe: { httpGet: { path: "ready", port: 7000 } } })),
  ];
  const manifests = read(objects, { ignore: [kind] });
  const services = describeWorkloads(manifests, new Map());
  expect(urlsOf(services, inletsIn(manifests, services))[0]).toBe(`http://front:81${ending}`);
});
