import { SynodClient, SynodWorker } from '@synod/client';
import { traceAttempts } from '@synod/client/opentelemetry';
import { createHandlers } from './handlers.mjs';
import { setSchedules } from './jobs.mjs';
import { stopMonitoring } from './monitoring.mjs';
import { reportToSentry } from './sentry.mjs';

/** Posts to the mail service at MAIL_URL. Without one, the mail is only printed. */
async function sendMail(mail, signal) {
  const body = JSON.stringify(mail);
  if (process.env.MAIL_URL) return fetch(process.env.MAIL_URL, { method: 'POST', body, signal });
  console.log(body);
  return new Response();
}

const client = new SynodClient();
const worker = new SynodWorker({
  handlers: createHandlers({ client, sendMail }),
  middleware: [traceAttempts, reportToSentry],
  onStart: () => setSchedules(client),
  onStop: async () => {
    client.close();
    await stopMonitoring();
  },
});

worker.on('failed', ({ jobId, message, isLastTry }) => {
  console.error(JSON.stringify({ level: isLastTry ? 'error' : 'warn', jobId, message }));
});

const stop = () => worker.stop({ graceMs: 20_000 });
process.once('SIGTERM', stop).once('SIGINT', stop);
await worker.start();
await worker.stopped;
