/** The files that `init` writes beside a compose file. */

/** `files`: the compose files, from the folder of the scenario. `hasStarter`: whether the commands are those below. */
export function scenarioText(files: readonly string[], hasStarter: boolean): string {
  return `compose:
  file: [${files.map((file) => JSON.stringify(file)).join(", ")}]
# images: [../images.tar] # archives of \`docker save\`; default: the local Docker or Podman
# supports: [persistence] # adds kills and power cuts, for services that must keep their data
workload: { commands: { operations: 20, within: 10s } }
faults: [tolerated]
runs: 20
${hasStarter ? "reach: [a write succeeds] # otherwise there is nothing to check\n" : ""}`;
}

export const driverText = `#!/bin/sh
# Runs many times under faults. A request may fail or time out, and the script must still exit with 0.
key=$(cat /proc/sys/kernel/random/uuid)

# TODO: replace \`false\` with a write, such as: [ "$(timeout 2 redis-cli -h store SET "$key" 1)" = OK ]
if false; then
  echo "$key" >>/tmp/acknowledged
  echo '{"antithesis_assert": {"message": "a write succeeds", "assert_type": "reachability"}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
fi
`;

export const checkText = `#!/bin/sh
# Once it is named eventually_check.sh, this runs after the faults. Any exit code but 0 is a violation.
for key in $(cat /tmp/acknowledged 2>/dev/null); do
  # TODO: replace \`false\` with a read, such as: [ "$(redis-cli -h store GET "$key")" = 1 ]
  if ! false; then
    echo "an acknowledged write is lost: $key"
    exit 1
  fi
done
`;
