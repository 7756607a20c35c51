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
