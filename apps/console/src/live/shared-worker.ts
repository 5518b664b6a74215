// This SharedWorker holds one event stream for all tabs, because browsers allow only six connections per host.
import { StreamHub } from './stream-hub.js';

const hub = new StreamHub();
addEventListener('connect', (event) => {
  for (const port of (event as MessageEvent).ports) hub.connect(port);
});
