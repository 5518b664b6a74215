// Runs once for all tabs: browsers allow six connections to a host, and a stream holds one.
import { StreamHub } from './stream-hub.js';

const hub = new StreamHub();
addEventListener('connect', (event) => {
  for (const port of (event as MessageEvent).ports) hub.connect(port);
});
