// How clients use every counter here, over HTTP.
export async function operate(op, { servers, signal }) {
  const url = `http://${servers[0]}:3000/counter`;
  if (op.f === "read") return (await (await fetch(url, { signal })).json()).count;
  const answer = await fetch(`${url}/add`, {
    method: "POST",
    headers: { "content-type": "application/json" },
    body: JSON.stringify({ by: op.value }),
    signal,
  });
  if (!answer.ok) throw new Error(`status ${answer.status}`);
}
