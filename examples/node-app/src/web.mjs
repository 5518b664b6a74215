import { SynodClient } from '@synod/client';
import { traceSubmissions } from '@synod/client/opentelemetry';
import { stopMonitoring } from './monitoring.mjs';
import { createShop } from './server.mjs';

// While the cluster is down, a request waits for at most `deadlineMs`.
const client = new SynodClient({ submitter: 'shop', deadlineMs: 15_000, submitMiddleware: [traceSubmissions] });
const server = createShop(client).listen(Number(process.env.PORT ?? 3000), '127.0.0.1', () => {
  console.log(`http://127.0.0.1:${server.address().port}`);
});

function stop() {
  server.close(async () => {
    client.close();
    await stopMonitoring();
  });
}

process.once('SIGTERM', stop).once('SIGINT', stop);
