// Keeps a connection open.
import { connect } from "node:net";

setTimeout(() => connect(7000, "deaf").on("error", () => {}), 20);
