import { CALLED_JOBS_MAX } from '@synod/wire';
import type { WireJobSpecInput } from '@synod/wire';
import type { JournalEntry } from '@synod/jobs';
import { overTheWire, wireSpec } from '../contracts.spec-support.js';
import { jobSpecFromWire } from '../specs/job-spec.js';
import { journalWritesFromWire } from './journal-writes.js';
import { journalEntryToWire, journalToWire } from './journals.js';

const JOB = { handler: { handler: 'work' } };

function readCall(specs: WireJobSpecInput[]) {
  const attempt = { jobId: 'j0000000000010000', attempt: 1, fencingToken: '1' };
  const write = overTheWire('JournalWrite', { sequence: '1', attempt, name: 'parts', call: { specs, isList: true } });
  const ofQueue = (queue: string) => ({ lostAfterMs: queue === 'mail' ? 60_000 : 20_000 });
  return journalWritesFromWire([write], { queueOf: () => 'orders', ofQueue })[0];
}

describe('calls on the wire', () => {
  it("a called job gets its caller's queue unless it names one, and the defaults of that queue", () => {
    const specs = [
      { queue: 'orders', lostAfterMs: 20_000 },
      { queue: 'mail', lostAfterMs: 60_000 },
    ];
    expect(readCall([JOB, { ...JOB, queue: 'mail' }])).toMatchObject({ write: { entry: { specs } } });
  });

  it.each<[string, WireJobSpecInput[]]>([
    ['jobs[1]: is a workflow', [JOB, { workflow: { steps: [{ name: 'only', job: JOB }] } }]],
    ['jobs[0].on_failure: is not for a called job', [{ ...JOB, onFailure: JOB }]],
    [`${CALLED_JOBS_MAX}`, Array<WireJobSpecInput>(CALLED_JOBS_MAX + 1).fill(JOB)],
  ])('an impossible call is refused before it reaches the log, with a problem that says "%s"', (text, specs) => {
    expect(readCall(specs)).toMatchObject({ write: undefined, problem: expect.stringContaining(text) as string });
  });

  it("the result of a called job with a secret payload reaches the caller's handler, and no reader", () => {
    const children = [{ jobId: 'j0000000000020000', state: 'succeeded', result: 'NDI=', secret: true } as const];
    const call: JournalEntry = {
      name: 'pay',
      kind: 'call',
      state: 'succeeded',
      attempt: 1,
      startedAtMs: 1,
      value: '',
      children,
    };

    const shown = journalToWire({
      spec: jobSpecFromWire(wireSpec(JOB)),
      journal: { entries: [call], keptSignals: [] },
    });

    expect(String(journalEntryToWire(call).children?.[0]?.result)).toBe('42');
    expect(String(shown?.entries?.[0]?.children?.[0]?.result)).toBe('[synod:secret]');
  });
});
