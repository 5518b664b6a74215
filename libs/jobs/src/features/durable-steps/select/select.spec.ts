import { anEnd } from '../../../testing/machine.spec-support.js';
import { base64, returning } from '../calls/calls.spec-support.js';
import { causeOf, step } from '../retry/journal-retry.spec-support.js';
import { cancelCall, select, SelectDriver, start } from './select.spec-support.js';

const EVERYTHING = select({ calls: ['a', 'b'], topics: ['pause'], signals: ['stop'], timeoutMs: 1_000 });

describe('select', () => {
  it('holds no worker, and is ended by the first call that finishes, while the loser goes on', () => {
    const driver = new SelectDriver(['a', 'b']);
    driver.waitsIn(EVERYTHING);
    expect(driver.job(driver.caller)).toMatchObject({ state: 'waiting', waitReason: 'select' });
    driver.run([driver.called('b')], returning('2'));
    expect(driver.entry()).toMatchObject({ state: 'succeeded', winner: { kind: 'call', name: 'b' } });
    expect(driver.entry('b')).toMatchObject({ state: 'succeeded', children: [{ result: base64('2') }] });
    expect(driver.statesOf([driver.caller, driver.called('a')])).toEqual(['ready', 'ready']);
  });

  it('is listed among the waits for a signal only while it waits and lists a signal', () => {
    const driver = new SelectDriver(['a', 'b']);
    const listed = () => driver.machine.listJobs({ states: [], queue: '', awaitingSignal: true }, undefined, 10);
    driver.waitsIn(EVERYTHING);
    expect(listed()).toMatchObject([{ jobId: driver.caller }]);
    driver.run([driver.called('b')]);
    expect(listed()).toEqual([]);
    driver.waitsIn(select({ name: 'second', topics: ['pause'] }));
    expect(listed()).toEqual([]);
  });

  it('prefers signals, then calls in the listed order, then messages, and a loser takes nothing', () => {
    const driver = new SelectDriver(['a', 'b']);
    driver.send('pause');
    driver.run([driver.called('b'), driver.called('a')]);
    expect(driver.give('stop', { data: '7' })).toBe('kept');
    const selects = [
      EVERYTHING,
      { ...EVERYTHING, name: 'again' },
      { ...EVERYTHING, name: 'without signals', signals: [] },
      { ...EVERYTHING, name: 'without calls', signals: [], calls: [] },
      { ...EVERYTHING, name: 'empty', signals: [], calls: [], timeoutMs: 0 },
    ];
    driver.writes(...selects);
    expect(selects.map(({ name }) => driver.entry(name)?.winner)).toEqual([
      { kind: 'signal', name: 'stop' },
      { kind: 'signal', name: 'stop' },
      { kind: 'call', name: 'a' },
      { kind: 'message' },
      { kind: 'timeout' },
    ]);
    expect(driver.entry('again')?.value).toBe('7');
  });

  it('goes to a message that came first, although a signal comes before the handler runs again', () => {
    const driver = new SelectDriver(['a', 'b']);
    driver.waitsIn(EVERYTHING);
    driver.send('pause');
    expect(driver.give('stop')).toBe('kept');
    driver.advance(1_000);
    driver.writes(EVERYTHING);
    expect(driver.entry()).toMatchObject({ winner: { kind: 'message' }, messages: [{ topic: 'pause' }] });
  });

  it('goes to a signal after all, if another wait has taken the message that came first', () => {
    const driver = new SelectDriver(['a', 'b']);
    driver.writes(EVERYTHING);
    driver.send('pause');
    driver.give('stop');
    driver.writes({ kind: 'receive', name: 'other', topics: [], max: 1 });
    driver.ends('failed', { suspendedOn: 'first' });
    expect(driver.entry()?.winner).toEqual({ kind: 'signal', name: 'stop' });
    expect(driver.job(driver.caller).state).toBe('ready');
  });

  it.each([
    { kind: 'signal', name: 'stop' },
    { kind: 'call', name: 'a' },
  ])('goes to a $kind that has come with a message while a consumer was returning', (winner) => {
    const driver = new SelectDriver(['a', 'b'], { uniqueKey: 'order-7' });
    driver.writes({ ...EVERYTHING, timeoutMs: 0 });
    if (winner.kind === 'call') driver.run([driver.called('a')]);
    else driver.give('stop');
    driver.send('pause');
    driver.ends('succeeded');
    driver.writes(EVERYTHING);
    expect(driver.entry()?.winner).toEqual(winner);
    expect(driver.job(driver.caller).journal?.mailbox).toMatchObject([{ topic: 'pause' }]);
  });

  it('keeps only the call that has won, so that a handler can take 200 calls as they finish', () => {
    const names = Array.from({ length: 200 }, (_, index) => `resize-image-${index}`);
    const driver = new SelectDriver(names);
    driver.run(names.map((name) => driver.called(name)));
    driver.writes(...names.map((name, index) => select({ name: `next ${name}`, calls: names.slice(index) })));
    expect(driver.entry('next resize-image-0')?.calls).toEqual(['resize-image-0']);
    expect(driver.entry('next resize-image-199')?.winner).toEqual({ kind: 'call', name: 'resize-image-199' });
  });

  it('goes to a timeout that has passed, although its job was not suspended', () => {
    const driver = new SelectDriver(['a', 'b']);
    driver.writes(EVERYTHING);
    driver.advance(1_000);
    driver.run([driver.called('a')]);
    expect(driver.entry()?.winner).toEqual({ kind: 'timeout' });
  });

  it('gets the timeout that changed code adds, so that it cannot be left waiting for nothing', () => {
    const driver = new SelectDriver(['a']);
    driver.writes(select({ calls: ['a'] }));
    driver.waitsIn(select({ timeoutMs: 1_000 }));
    driver.advance(1_000);
    expect(driver.entry()?.winner).toEqual({ kind: 'timeout' });
  });

  it('takes no message unless it has topics', () => {
    const driver = new SelectDriver();
    driver.waitsIn(select({ signals: ['stop'] }));
    driver.send('pause');
    expect(driver.job(driver.caller).state).toBe('waiting');
  });

  it('gets a signal that has the name of an entry', () => {
    const driver = new SelectDriver();
    driver.waitsIn(select({ name: 'stop', signals: ['stop'] }));
    expect(driver.give('stop')).toBe('delivered');
    expect(driver.give('stop')).toBe('repeated');
    expect(driver.job(driver.caller).state).toBe('ready');
  });

  it('is refused if a source could never end it', () => {
    const driver = new SelectDriver();
    driver.writes(step('a'), { kind: 'signal', name: 'late', timeoutMs: 1, prompt: '' });
    driver.advance(1);
    expect(driver.give('late')).toBe('ended');
    expect(driver.tries(select({ calls: ['a'] }))?.message).toContain('has not started');
    expect(driver.tries(select({ signals: ['late'] }))?.message).toContain('has ended without it');
  });

  it('uses up its signal at a restart, and leaves other signals to the next round', () => {
    const driver = new SelectDriver();
    driver.give('stop');
    driver.give('other');
    driver.writes(select({ signals: ['stop'] }));
    driver.ends('failed', { restarted: true });
    expect(driver.job(driver.caller).journal).toMatchObject({ keptSignals: [{ name: 'other' }], needsV3: true });
    expect(driver.give('stop')).toBe('usedBefore');
    driver.waitsIn(select({ signals: ['stop'] }));
    expect(driver.give('stop')).toBe('delivered');
  });
});

describe('a started call', () => {
  it('is cancelled by cancelCall, which waits for the real outcome', () => {
    const driver = new SelectDriver(['queued', 'running']);
    const running = driver.assign(driver.called('running'), 'w');
    driver.writes(cancelCall('queued'));
    expect(driver.entry('cancel-queued')?.state).toBe('succeeded');
    expect(driver.entry('queued')?.children).toMatchObject([{ state: 'cancelled' }]);
    driver.waitsIn(cancelCall('running'));
    expect(driver.job(running.jobId).cancelRequested).toBe(true);
    driver.finish('w', running, returning('1'));
    expect(driver.entry('running')?.children).toMatchObject([{ state: 'succeeded' }]);
    expect(driver.job(driver.caller).state).toBe('ready');
  });

  it('keeps its caller from restarting', () => {
    const driver = new SelectDriver(['a']);
    driver.ends('failed', { restarted: true });
    expect(driver.job(driver.caller).attempts.at(-1)?.end?.message).toContain('the call "a" was open');
    expect(driver.statesOf([driver.caller, driver.called('a')])).toEqual(['failed', 'cancelled']);
  });

  it('has its outcome when the clean-up of its caller starts', () => {
    const driver = new SelectDriver(['a'], { cleanUpTimeoutMs: 60_000 });
    const running = driver.assign(driver.called('a'), 'w');
    driver.waitsIn(select({ calls: ['a'] }));
    driver.cancel(driver.caller);
    expect(driver.job(driver.caller).state).toBe('waiting');
    driver.finish('w', running, returning('1'));
    driver.writes({ kind: 'caught', name: 'first' }, cancelCall('a'));
    expect(driver.entry()?.cancelled).toBe(true);
    expect(driver.entry('cancel-a')?.winner).toEqual({ kind: 'call', name: 'a' });
    expect(driver.entry('a')?.children).toMatchObject([{ state: 'succeeded' }]);
  });
});

describe('a retry', () => {
  /** Retries the caller with the records of its called jobs, which may have left the state. */
  function retry(driver: SelectDriver, fromEntry?: string): void {
    const { journal } = driver.job(driver.caller);
    const calledJobs = journal?.entries.flatMap(({ name, children }) =>
      children ? driver.job(driver.called(name)) : [],
    );
    const reply = driver.retryWith(driver.caller, { calledJobs: calledJobs ?? [], ...(fromEntry && { fromEntry }) });
    expect(causeOf(reply)).toBe('accepted');
  }

  it('reopens a failed winner with its select, and resumes the calls that were open', () => {
    const driver = new SelectDriver(['a', 'b']);
    driver.waitsIn(EVERYTHING);
    driver.run([driver.called('a')], anEnd('failed'));
    expect(driver.entry()).toMatchObject({ state: 'failed', error: { type: 'CallFailed' } });
    driver.ends('failed');
    retry(driver);
    expect(driver.entry()).toBeUndefined();
    expect(driver.statesOf([driver.called('a'), driver.called('b')])).toEqual(['ready', 'ready']);
    driver.waitsIn(EVERYTHING);
    driver.run([driver.called('a')]);
    expect(driver.entry()).toMatchObject({ state: 'succeeded', winner: { name: 'a' } });
  });

  it('keeps a failed winner after which the handler has gone on', () => {
    const driver = new SelectDriver(['a']);
    driver.run([driver.called('a')], anEnd('failed'));
    driver.writes(select({ calls: ['a'] }), { kind: 'caught', name: 'first' });
    driver.ends('failed');
    retry(driver);
    expect([driver.entry()?.state, driver.job(driver.called('a')).state]).toEqual(['failed', 'failed']);
  });

  it('leaves a call cancelled that cancelCall has ended, even if it starts from that cancelCall', () => {
    const driver = new SelectDriver(['a']);
    driver.writes(cancelCall('a'));
    driver.ends('failed');
    retry(driver, 'cancel-a');
    driver.writes(cancelCall('a'));
    expect([driver.entry('cancel-a')?.state, driver.job(driver.called('a')).state]).toEqual(['succeeded', 'cancelled']);
  });

  it('gives the real outcome of a call that a return has cancelled, and starts it again only from its start', () => {
    const driver = new SelectDriver(['a', 'b']);
    const running = driver.assign(driver.called('b'), 'w');
    driver.writes({ ...EVERYTHING, timeoutMs: 0 }, step('last'));
    driver.ends('succeeded');
    driver.finish('w', running, returning('2'));
    retry(driver, 'last');
    expect(driver.entry('a')?.children).toMatchObject([{ state: 'cancelled' }]);
    expect(driver.entry('b')?.children).toMatchObject([{ state: 'succeeded', result: base64('2') }]);
    expect(driver.job(driver.called('a')).state).toBe('cancelled');
    driver.ends('succeeded');
    retry(driver, 'a');
    driver.writes(start('a'));
    expect(driver.job(driver.called('a')).state).toBe('ready');
  });

  it('that resumes a cancelled call forgets the wait that had got its outcome', () => {
    const driver = new SelectDriver(['a'], { cleanUpTimeoutMs: 60_000 });
    driver.waitsIn(select({ calls: ['a'] }));
    driver.cancel(driver.caller);
    driver.writes(cancelCall('a'));
    expect(driver.entry('cancel-a')?.winner).toEqual({ kind: 'call', name: 'a' });
    driver.ends('succeeded');
    retry(driver);
    expect(driver.job(driver.caller).journal?.entries).toMatchObject([{ name: 'a', state: 'waiting' }]);
    expect(driver.job(driver.called('a')).state).toBe('ready');
  });

  it('from a call that changed code has added to a select forgets that the call has won', () => {
    const driver = new SelectDriver();
    driver.writes(select({ topics: ['pause'] }), start('added'), select({ calls: ['added'], topics: ['pause'] }));
    driver.run([driver.called('added')]);
    driver.ends('succeeded');
    retry(driver, 'added');
    expect(driver.entry()).toBeUndefined();
  });

  it('from a select gives its message back, and keeps a signal given', () => {
    const driver = new SelectDriver();
    driver.send('pause');
    driver.give('stop');
    driver.writes(select({ topics: ['pause'] }), select({ name: 'second', signals: ['stop'] }));
    driver.ends('succeeded');
    retry(driver, 'first');
    const journal = { entries: [], mailbox: [{ topic: 'pause' }], keptSignals: [{ name: 'stop' }] };
    expect(driver.job(driver.caller).journal).toMatchObject(journal);
  });

  it('forgets a rejection that has failed the job', () => {
    const driver = new SelectDriver();
    driver.waitsIn(select({ signals: ['go'] }));
    driver.give('go', { rejected: true });
    expect(driver.entry()?.error).toMatchObject({
      type: 'SignalRejected',
      message: expect.stringContaining('"go"') as string,
    });
    driver.ends('failed');
    retry(driver);
    driver.waitsIn(select({ signals: ['go'] }));
    expect(driver.give('go')).toBe('delivered');
  });
});
