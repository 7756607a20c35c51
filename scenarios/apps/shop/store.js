/** The shop's store. It takes everything, and has no metrics. */

import { createServer } from "node:http";

createServer((_request, response) => response.end()).listen(4000);
