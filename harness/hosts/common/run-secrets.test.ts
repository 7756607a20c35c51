import { expect, it } from "vitest";
import { beginRunSecrets, learnedSecrets, learnFromHttp, RunMask, withSecretsLearned } from "./run-secrets.ts";

it("masks only what the current run has learned, so that earlier runs cannot change a digest", () => {
  const { mask } = new RunMask([{ GIVEN: "from-a-file" }]);
  const line = "from-a-file plum-tree k3x9q7w2z8v4n6";
  beginRunSecrets();
  withSecretsLearned({ API_KEY: "plum-tree", MODE: "from-a-role" });
  learnFromHttp("GET / HTTP/1.1\r\nCookie: sid=k3x9q7w2z8v4n6\r\n");
  expect(mask(`${line} from-a-role`)).toBe("$GIVEN $API_KEY *** from-a-role");
  beginRunSecrets();
  expect(mask(line)).toBe("$GIVEN plum-tree k3x9q7w2z8v4n6");
  expect(learnedSecrets).toContainEqual({ API_KEY: "plum-tree" });
});

it("masks the password of a Basic header, and a printed key although it knows no secret", () => {
  const { mask } = new RunMask([]);
  beginRunSecrets();
  expect(mask("{ stripeKey: 'k3x9q7w2z8v4' } fig-tree")).toBe("{ stripeKey: '***' } fig-tree");
  learnFromHttp(`GET / HTTP/1.1\r\nAuthorization: Basic ${btoa("admin:fig-tree")}\r\n`);
  expect(mask(`fig-tree ${btoa("admin:fig-tree")}`)).toBe("$PASSWORD $AUTHORIZATION");
  expect(learnedSecrets).toContainEqual({ PASSWORD: "fig-tree" });
});
