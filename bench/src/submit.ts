import { LocalCluster } from '@synod/e2e';
import { SynodClient } from '@synod/client';
import { connect } from '@synod/rpc';
import { services, type JobServiceClient, type WireSubmitStreamResponse } from '@synod/wire';
import { median } from './report.js';
import type { Row } from './report.js';

export interface SubmitOptions {
  readonly rounds: number;
  /** The number of jobs per round. Default: 10,000. */
  readonly jobs: number | undefined;
}

const COORDINATORS = 3;
const BATCH_JOBS = 100;
const BATCHES_IN_FLIGHT = 32;
/** A job that no worker can run, so that only submission is measured. */
const JOB = { handler: { handler: 'nobody' } } as const;

/**
 * Measures how fast jobs can be submitted to three coordinators, without running the jobs. The coordinators flush to
 * disk before they respond. It compares a raw gRPC stream with the client library. The two take turns, so that other
 * load on the machine affects both equally.
 */
export async function measureSubmit({ rounds, jobs = 10_000 }: SubmitOptions): Promise<Row[]> {
  const cluster = await LocalCluster.start({ coordinators: COORDINATORS, agents: 0 });
  // Both clients connect to the leader, so that a follower's forwarding isn't part of the measurement.
  const address = cluster.addressOf(await cluster.leader());
  const raw = connect(services.JobService, address, { insecure: false });
  const client = new SynodClient({ addresses: [address] });
  try {
    const ways: Readonly<Record<string, (count: number) => Promise<void>>> = {
      'bare stream, batches of 100': (count) => bareStream(raw, count),
      'client library, batches of 100': (count) => byLibrary(client, count, BATCH_JOBS),
      'client library, job by job, batched by itself': (count) => byLibrary(client, count, 1),
    };
    const rates = new Map<string, number[]>(Object.keys(ways).map((name) => [name, []]));
    for (const way of Object.values(ways)) await way(jobs / 4);
    for (let round = 0; round < rounds; round++) {
      for (const [name, way] of Object.entries(ways)) {
        const before = performance.now();
        await way(jobs);
        rates.get(name)?.push(jobs / ((performance.now() - before) / 1000));
      }
    }
    const [bare = 0] = [...rates.values()].map(median);
    return [...rates].flatMap(([name, ofRounds]): Row[] => [
      { scenario: `submit, ${name}`, metric: 'jobs, median', value: median(ofRounds), unit: '1/s' },
      { scenario: `submit, ${name}`, metric: 'of the bare stream', value: (100 * median(ofRounds)) / bare, unit: '%' },
    ]);
  } finally {
    raw.close();
    client.close();
    await cluster.stop();
  }
}

/**
 * Submits over the raw gRPC stream with a sliding window of batches. Each response triggers as many new batches as it
 * acknowledges.
 */
function bareStream(client: JobServiceClient, jobs: number): Promise<void> {
  const stream = client.submitStream();
  const specs = Array.from({ length: BATCH_JOBS }, () => JOB);
  const batches = Math.ceil(jobs / BATCH_JOBS);
  const prefix = `bare-${String(performance.now())}`;
  return new Promise((resolve, reject) => {
    let sent = 0;
    let answered = 0;
    const next = (count: number): void => {
      const submissions = Array.from({ length: Math.min(count, batches - sent) }, () => {
        sent += 1;
        const requestId = String(sent);
        return { requestId, idempotencyKey: `${prefix}-${requestId}`, specs };
      });
      if (submissions.length > 0) stream.write({ submissions });
    };
    stream.on('error', reject);
    stream.on('data', ({ answers }: WireSubmitStreamResponse) => {
      for (const { error } of answers) if (error !== null) reject(new Error(error.message));
      answered += answers.length;
      next(answers.length);
      if (answered < batches) return;
      stream.end();
      resolve();
    });
    next(BATCHES_IN_FLIGHT);
  });
}

/** Submits through the client library, `together` jobs per call. */
async function byLibrary(client: SynodClient, jobs: number, together: number): Promise<void> {
  const submitter = client.submitter({
    maxBatchJobs: BATCH_JOBS,
    maxInFlightBatches: BATCHES_IN_FLIGHT,
    maxPendingJobs: jobs,
  });
  const answers: Promise<unknown>[] = [];
  for (let sent = 0; sent < jobs; sent += together) {
    answers.push(
      together === 1 ? submitter.submit(JOB) : submitter.submitMany(Array.from({ length: together }, () => JOB)),
    );
  }
  await Promise.all(answers);
  await submitter.close();
}
