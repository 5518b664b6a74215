import { RESULT_MAX_BYTES, services } from '@synod/wire';
import { bidi, createRpcServer, messagesOf, unary, unimplemented } from '@synod/rpc';
import { jsonLogger } from '../shared/platform/platform.js';
import { cleanUp, temporaryFolder } from '../shared/platform/process.spec-support.js';
import { dataDirectory } from '../shared/storage/data-directory.js';
import { reportGuardEnded } from './final-report.js';
import { encodeLine, MAX_LINE_BYTES, welcomeMessages } from '../shared/protocol/guard-protocol.js';
import type { AttemptSnapshot } from '../shared/protocol/guard-protocol.js';

afterAll(cleanUp);

const result = Buffer.alloc(RESULT_MAX_BYTES).toString('base64');
const ended = Array.from({ length: 200 }, (_, index): AttemptSnapshot => ({
  key: `j${index}.1`,
  jobId: `j${index}`,
  attempt: 1,
  fencingToken: String(index + 1),
  leaseMs: 0,
  process: null,
  ending: { outcome: 'succeeded', exitCode: 0, signal: '', message: '', startedAtMs: 1, finishedAtMs: 2, result },
}));

test("a guard's welcome fits a line however many results it holds, and every ending arrives once", () => {
  const messages = welcomeMessages(1, ended);
  expect(Math.max(...messages.map((message) => encodeLine(message).length))).toBeLessThan(MAX_LINE_BYTES / 2);
  const keys = messages.flatMap((message) => {
    if (message.type === 'welcome') return message.attempts.filter(({ ending }) => ending).map(({ key }) => key);
    return message.type === 'ended' ? [message.key] : [];
  });
  expect(keys).toEqual(ended.map(({ key }) => key));
});

test('a guard whose agent died delivers more results than fit one message', async () => {
  const log = jsonLogger(() => undefined);
  const security = { insecure: true } as const;
  const delivered: string[] = [];
  const giveUp = new AbortController();
  const server = createRpcServer({ security, logger: log, describe: () => undefined });
  let sessions = 0;
  server.addService(services.AgentService, {
    session: bidi(async (stream) => {
      sessions += 1;
      if (sessions > 1) giveUp.abort();
      for await (const { hello, reports } of messagesOf(stream)) {
        if (hello) stream.write({ welcome: {} });
        if (!reports) continue;
        delivered.push(...reports.reports.map(({ jobId }) => jobId));
        stream.write({ reportsAcknowledged: { sequences: [reports.sequence] } });
      }
    }),
    reportGuardEnded: unary(() => ({})),
    heartbeat: unimplemented,
    pushLogs: unimplemented,
    syncPods: unimplemented,
  });
  const addresses = [await server.listen('127.0.0.1:0')];
  const target = { addresses, security, worker: { labels: {}, capacity: 200, version: '', host: '' } };
  const report = { workerId: 'w1', incarnation: 1, ended: [], results: ended, target };
  await reportGuardEnded(report, giveUp.signal, { log, directory: dataDirectory(temporaryFolder()) });
  await server.stop(0);
  expect(delivered).toEqual(ended.map(({ jobId }) => jobId));
});
