/** A shared list. It knows nothing of being offline, since its service worker accepts every edit. */

import { useEffect, useState } from "react";
import { createRoot } from "react-dom/client";

function useItems() {
  const [items, setItems] = useState([]);
  useEffect(() => {
    const refresh = () =>
      fetch("/items", { signal: AbortSignal.timeout(2000) })
        .then((response) => response.json())
        .then(setItems, () => {});
    const timer = setInterval(refresh, 2000);
    refresh();
    return () => clearInterval(timer);
  }, []);
  return items;
}

function App() {
  const items = useItems();
  const [status, setStatus] = useState("");
  async function save(f, item) {
    const response = await fetch("/items", { method: "POST", body: JSON.stringify({ f, item }) }).catch(() => undefined);
    setStatus(`${response?.ok ? "Saved" : "Could not save"}: ${f} ${item}`);
  }
  function onSubmit(event) {
    event.preventDefault();
    save("add", event.currentTarget.elements.text.value);
  }
  return (
    <form onSubmit={onSubmit}>
      <input name="text" aria-label="New item" />
      <button type="submit">Add</button>
      <output>{status}</output>
      {items.map((item) => (
        <button key={item} type="button" title="Remove" value={item} onClick={() => save("remove", item)}>
          {item}
        </button>
      ))}
    </form>
  );
}

navigator.serviceWorker.register("/sw.js").catch(console.error);
createRoot(document.getElementById("root")).render(<App />);
