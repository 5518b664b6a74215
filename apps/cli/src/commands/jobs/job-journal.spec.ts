import type { WireJobInput, WireJournalEntryInput } from '@synod/wire';
import { useCli } from '../../testing/cli-bench.spec-support.js';
import { output } from '../../testing/fake-cluster.spec-support.js';

const cli = useCli();
const NOON_MS = new Date(2026, 10, 25, 12).getTime();
const WAITING = { state: 'JOURNAL_ENTRY_STATE_WAITING', finishedAtMs: undefined } as const;
const SIGNAL = { kind: 'JOURNAL_ENTRY_KIND_SIGNAL' } as const;

function entry(name: string, fields: WireJournalEntryInput = {}): WireJournalEntryInput {
  return {
    name,
    kind: 'JOURNAL_ENTRY_KIND_STEP',
    state: 'JOURNAL_ENTRY_STATE_SUCCEEDED',
    startedAtMs: NOON_MS,
    finishedAtMs: NOON_MS + 350,
    ...fields,
  };
}

function suspended(waitReason: WireJobInput['waitReason'], ...entries: WireJournalEntryInput[]): WireJobInput {
  return {
    state: 'JOB_STATE_WAITING',
    waitReason,
    attempts: [{ attempt: 1, state: 'ATTEMPT_STATE_SNOOZED', workerId: 'w1' }],
    snoozedAttempts: 1,
    journal: { entries, waitsFor: entries.at(-1)?.name },
  };
}

/** Returns what a command prints on stdout if the job j1 has these fields. */
async function printed(fields: WireJobInput, command = 'job show j1'): Promise<string> {
  cli.cluster.jobs.set('j1', { jobId: 'j1', spec: { handler: { handler: 'order' } }, ...fields });
  cli.freshIo();
  await expect(cli.run(...command.split(' '))).resolves.toBe(0);
  return Buffer.from(cli.io.stdout.text, 'latin1').toString();
}

describe('job show, for a job with a journal', () => {
  it('lists each entry with its kind, state, time, duration and outcome', async () => {
    const entries = [
      entry('charge', { value: '{"id":7}' }),
      entry('mail', { state: 'JOURNAL_ENTRY_STATE_INTERRUPTED', error: { type: 'Bounce', message: 'no inbox' } }),
    ];
    expect(await printed({ journal: { entries } })).toContain(
      'journal, 2 entries:\n' +
        '  charge  step  succeeded    2026-11-25 12:00:00  350ms  {"id":7}\n' +
        '  mail    step  interrupted  2026-11-25 12:00:00  350ms  Bounce: no inbox; the next attempt runs this step again\n',
    );
  });

  it("prints the command that signals a handler, also if the handler is a workflow's step", async () => {
    const job = suspended('WAIT_REASON_SIGNAL', entry('approve', { ...SIGNAL, ...WAITING, prompt: 'Ship?' }));
    const text = await printed({ ...job, parent: 'flow', part: 'order' });
    expect(text).toMatch(/^waits for: +the signal approve: "Ship\?"\n +synod job signal j1\.approve /m);
    expect(text).toContain('attempt 1: suspended on w1');
    expect(text).not.toMatch(/signal flow|snooze/);
  });

  it('says when a sleep ends, and how to end it sooner', async () => {
    const job = suspended('WAIT_REASON_SLEEP', entry('nap', { kind: 'JOURNAL_ENTRY_KIND_SLEEP', ...WAITING }));
    expect(await printed({ ...job, waitsUntilMs: NOON_MS + 60_000 })).toMatch(
      /the end of the sleep nap, until 2026-11-25 12:01:00\n +to end it now: synod job retry j1\n/,
    );
  });

  it('says which try of a step the job waits for, and why the last one failed', async () => {
    const charge = entry('charge', { ...WAITING, tries: 2, error: { type: 'Busy', message: '503' } });
    const text = await printed(suspended('WAIT_REASON_STEP_BACK_OFF', charge));
    expect(text).toMatch(/^waits for: +try 3 of the step charge\n +to try it now: synod job retry j1$/m);
    expect(text).toMatch(/charge +step +awaits retry .* 2 tries; Busy: 503$/m);
  });

  it('lists received messages, and prints the command that sends an awaited one', async () => {
    const kind = 'JOURNAL_ENTRY_KIND_RECEIVE';
    const first = entry('first', { kind, messages: [{ topic: 'add', data: '"tea"', sentAtMs: NOON_MS }] });
    const second = entry('second', { kind, ...WAITING, topics: ['add', 'pay'] });
    const text = await printed(suspended('WAIT_REASON_MESSAGE', first, second));
    expect(text).toContain('1 message\n    2026-11-25 12:00:00  add  "tea"\n');
    expect(text).toMatch(/a message with the topic add or pay, in second\n +synod job send j1 add /);
  });

  it('a job that has succeeded shows the messages that it has left, and where the others went', async () => {
    const journal = { unreadMessages: [{ topic: 'paid' }], unreadCount: 1, passedOnTo: 'j2', passedOnCount: 2 };
    const text = await printed({ state: 'JOB_STATE_SUCCEEDED', finishedAtMs: NOON_MS, journal });
    expect(text).toMatch(
      /1 unread message, left when the handler returned:\n.* paid\n2 unread messages passed on to j2/,
    );
  });

  it('shows the restarts and the oldest unread messages of a job without entries', async () => {
    const unreadMessages = Array.from({ length: 1_000 }, (_, index) => ({ topic: 'add', data: String(index) }));
    const text = await printed({ finishedAtMs: NOON_MS, journal: { unreadMessages, unreadCount: 1_000, restarts: 3 } });
    expect(text).toMatch(/^restarts: +3$/m);
    expect(text).toMatch(/mailbox, 1000 unread messages, kept for a retry:\n(.* add +[0-4]\n){5} +… 995 more messages/);
  });

  it('marks the entry that a cancellation has hit, and that the handler went on', async () => {
    const entries = [entry('book', { state: 'JOURNAL_ENTRY_STATE_FAILED', cancelled: true, caught: true })];
    expect(await printed({ journal: { entries } })).toMatch(
      /book +step +cancelled .* the handler caught this error and went on$/m,
    );
  });

  it('points out a signal that the handler has not waited for', async () => {
    const kept = entry('aprove', { ...SIGNAL, state: 'JOURNAL_ENTRY_STATE_KEPT' });
    const job = suspended('WAIT_REASON_SIGNAL', kept, entry('approve', { ...SIGNAL, ...WAITING }));
    expect(await printed(job)).toMatch(/aprove .* the handler waits for the signal approve$/m);
    const ended = await printed({ finishedAtMs: NOON_MS, journal: { entries: [kept] } });
    expect(ended).toMatch(/aprove .* the handler never waited for this signal$/m);
  });

  it('shortens 1,000 entries and 1,000 called jobs to those that matter, and keeps all of them in JSON', async () => {
    const steps = Array.from({ length: 999 }, (_, index) =>
      entry(`s${index}`, index === 500 ? { state: 'JOURNAL_ENTRY_STATE_FAILED' } : {}),
    );
    const children = Array.from({ length: 1_000 }, (_, index) => {
      if (index === 900) return { jobId: 'slow' };
      if (index === 700) return { jobId: 'bad', state: 'JOB_STATE_FAILED', error: { message: 'no ink' } } as const;
      return { jobId: `c${index}`, state: 'JOB_STATE_SUCCEEDED' } as const;
    });
    const call = entry('labels', { kind: 'JOURNAL_ENTRY_KIND_CALL_ALL', ...WAITING, children });
    const job = suspended('WAIT_REASON_CALL', ...steps, call);
    const text = await printed(job);
    expect(text.split('\n').length).toBeLessThan(70);
    expect(text).toMatch(/… 490 more entries.*\n +s500 +step +failed.*\n +… 469 more entries/);
    expect(text).toContain('998 of 1000 succeeded, 1 unfinished, 1 failed');
    expect(text).toContain('    job bad: failed, no ink\n    job slow: unfinished\n    … 995 more jobs');
    expect(text).toMatch(/the call labels, with 1 unfinished job\n +see: synod job explain slow/);
    await printed(job, 'job show j1 --output json');
    expect(cli.printed()).toHaveProperty('journal.entries.999.children.999.jobId', 'c999');
  });

  it('cuts long values, and passes no control characters on', async () => {
    const hostile = `\u001b[2J\n${'x'.repeat(5_000)}`;
    const children = [{ jobId: 'c1', result: Buffer.from(hostile) }];
    const entries = [entry('a', { value: hostile }), entry('b', { error: { message: hostile }, children })];
    const text = await printed({ journal: { entries } });
    expect(text.match(/\ufffd\[2J x{90,300}…$/gm)).toHaveLength(3);
    expect(text).not.toContain('\u001b');
  });

  it("says that a journal is hidden, and names a called job's caller", async () => {
    const text = await printed({
      journal: { entries: [entry('a')], hidden: true },
      calledBy: { jobId: 'j0', name: 'x' },
    });
    expect(text).toContain('hidden, because the payload is secret');
    expect(text).toMatch(/^called by: +job j0, in its call x$/m);
  });
});

it("job show prints the command that signals the handler of a workflow's step", async () => {
  const steps = [
    { name: 'order', state: 'PART_STATE_READY', awaitedSignal: { prompt: 'Ship?' }, awaitedSignalName: 'approve' },
  ] as const;
  const text = await printed({ state: 'JOB_STATE_RUNNING', parts: { size: 1, ready: 1, steps: [...steps] } });
  expect(text).toMatch(/step order waits for the signal approve: "Ship\?"\n +synod job signal j1\.order\.approve /);
});

it('the list of jobs names the wait of a suspended job', async () => {
  const job = suspended('WAIT_REASON_SIGNAL', entry('approve', { ...SIGNAL, ...WAITING }));
  expect(await printed(job, 'jobs')).toContain('[waits for the signal approve] handler order');
});

describe('the output of a job with a journal', () => {
  const lines = { 2: 'charged\n', 3: '', 4: 'shipped\n' };
  const job: WireJobInput = {
    state: 'JOB_STATE_SUCCEEDED',
    journal: { entries: [entry('charge')] },
    attempts: Object.entries(lines).map(([attempt, text]) => ({
      attempt: Number(attempt),
      finishedAtMs: NOON_MS,
      stdoutTail: Buffer.from(text),
    })),
  };

  beforeEach(() => {
    cli.cluster.outputByAttempt = new Map([
      [0, [{ ...output('STDOUT', 0, lines[4]), attempt: 4 }]],
      [2, [{ ...output('STDOUT', 0, lines[2]), attempt: 2 }]],
      [4, [{ ...output('STDOUT', 0, lines[4]), attempt: 4 }]],
    ]);
  });

  it.each(['', ' --follow', ' --tail 2', ' --tail 2 --follow'])(
    'job logs%s prints all kept attempts',
    async (flags) => {
      expect(await printed(job, `job logs j1${flags}`)).toBe('charged\nshipped\n');
      expect(cli.io.stderr.text).toBe('synod: the output of 1 earlier attempt is not kept\n');
    },
  );

  it('job logs prints one attempt if it is named, or if the job has no journal', async () => {
    expect(await printed(job, 'job logs j1 --attempt 2')).toBe('charged\n');
    expect(await printed({ ...job, journal: null }, 'job logs j1')).toBe('shipped\n');
  });
});

it('job retry runs a job whose caller has gone on only with --force', async () => {
  const calledBy = { jobId: 'j1', name: 'ship' };
  const spec = { handler: { handler: 'ship' } };
  cli.cluster.jobs.set('j2', { jobId: 'j2', spec, state: 'JOB_STATE_FAILED', finishedAtMs: 1_000, calledBy });
  await expect(cli.run('job', 'retry', 'j2')).resolves.toBe(1);
  expect(cli.io.stderr.text).toContain('synod job retry j1 --from ship');
  expect(cli.cluster.changes).toMatchObject([{ dryRun: true }]);
  await expect(cli.run('job', 'retry', 'j2', '--force')).resolves.toBe(0);
  expect(cli.cluster.changes.slice(1)).toEqual([{ retry: 'j2', ifRevision: '0' }]);
});

describe('a job that races and publishes', () => {
  const start = (name: string, child: object) =>
    entry(name, { kind: 'JOURNAL_ENTRY_KIND_START', ...WAITING, children: [{ jobId: `j-${name}`, ...child }] });
  const SELECT = { kind: 'JOURNAL_ENTRY_KIND_SELECT', calls: ['pack'], signals: ['stop'], topics: ['add'] } as const;

  it('job show names the sources of an open select, with a command for each', async () => {
    const job = suspended('WAIT_REASON_SELECT', start('pack', {}), entry('first', { ...SELECT, ...WAITING }));
    const text = await printed(job);
    expect(text).toMatch(/^waits for: +the signal stop or the call pack or a message with the topic add, in first$/m);
    expect(text).toMatch(/synod job signal j1\.stop .*\n +synod job send j1 add .*\n +see: synod job explain j-pack\n/);
    expect(text).toMatch(/pack +start +started /);
    expect(await printed(job, 'job list')).toContain('[waits in the select first]');
  });

  it("job show names the winner, doesn't call its signal unused, and shows a start by its job's state", async () => {
    const entries = [
      start('pack', { state: 'JOB_STATE_SUCCEEDED' }),
      entry('first', { ...SELECT, winner: { kind: 'WINNER_KIND_SIGNAL', name: 'stop' } }),
      entry('stop', { ...SIGNAL, state: 'JOURNAL_ENTRY_STATE_KEPT' }),
    ];
    const text = await printed({ state: 'JOB_STATE_SUCCEEDED', finishedAtMs: NOON_MS, journal: { entries } });
    expect(text).toMatch(/pack +start +succeeded /);
    expect(text).toMatch(/first +select +succeeded .* the signal stop won$/m);
    expect(text).toMatch(/stop +signal +succeeded .* it won first, and stays given$/m);
  });

  it('job show prints the published value with its time, unless the payload is secret', async () => {
    const journal = { published: { value: '{"items":2}', atMs: NOON_MS }, patches: { insurance: false } };
    expect(await printed({ journal })).toMatch(
      /^patched: +insurance=false\npublished: +{"items":2} \(2026-11-25 12:00:00\)$/m,
    );
    const secret = { hidden: true, published: { value: '', atMs: NOON_MS } };
    expect(await printed({ journal: secret })).toMatch(/^published: +hidden, because the payload is secret/m);
  });
});

it('job show keeps the progress at later waits, but not from before the journal began', async () => {
  const attempts = ['[progress 40%] packed\n', '', ''].map((output, index) => ({
    attempt: index + 1,
    state: 'ATTEMPT_STATE_SNOOZED' as const,
    stdoutTail: Buffer.from(output),
  }));
  const beganIn = (attempt: number) => printed({ attempts, journal: { entries: [entry('pack', { attempt })] } });
  expect(await beganIn(1)).toMatch(/^progress: +40% packed$/m);
  expect(await beganIn(2)).not.toContain('progress:');
});
