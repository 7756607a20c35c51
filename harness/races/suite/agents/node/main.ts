/** The agent for Node.js. */
export {};
