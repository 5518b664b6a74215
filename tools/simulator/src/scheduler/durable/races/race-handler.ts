import { CallFailed } from '@synod/client';
import type { HandlerJob, Selected, StartedCall } from '@synod/client';
import type { SeededRandom } from '@synod/testkit';
import { decodePayload, encodePayload } from '../program.js';
import type { DurableContext, ProgramHost } from '../program.js';
import { jobSettings } from '../scripts.js';
import type { RaceChecker } from './race-checker.js';
import { FINAL_STAGE, RACE_HANDLER, ROUNDS, SIGNALS, TOPIC } from './race-model.js';
import type { CallOutcome, Entrant, Race, Winner } from './race-model.js';

/** This is longer than a published value waits to be sent, so that a replay has the time to send an old one. */
const PAUSE_MS = 150;

export function randomRace(random: SeededRandom): Race {
  return {
    entrants: Array.from({ length: 3 }, () => ({
      workMs: random.pick([50, 600, 2_000, 6_000]),
      fails: random.chance(0.25),
    })),
    timeoutMs: random.pick([0, 300, 2_000]),
    failsWithCall: random.chance(0.5),
    failsOnceAtEnd: random.chance(0.4),
  };
}

/** Runs a job that a race has started. It obeys a cancellation only after its work, and only in every other attempt. */
export async function runEntrant(context: DurableContext, host: ProgramHost): Promise<object> {
  const { workMs, fails } = decodePayload(context.payload) as Entrant;
  await host.wait(workMs);
  if (BigInt(context.fencingToken) % 2n === 0n) context.signal.throwIfAborted();
  if (fails && context.attempt === 1) throw new RangeError('the entrant has failed');
  return { jobId: context.jobId };
}

/** One attempt of a handler that starts calls, selects in several rounds, cancels the losers, and publishes its stage. */
export class RaceAttempt {
  private readonly race: Race;
  private readonly winners: Winner[] = [];
  private calls: readonly StartedCall[] = [];
  private signals: readonly string[] = SIGNALS;

  constructor(
    private readonly context: DurableContext,
    private readonly host: ProgramHost,
    private readonly checker: RaceChecker,
  ) {
    this.race = decodePayload(context.payload) as Race;
  }

  async run(): Promise<void> {
    const { context, host, checker, race } = this;
    this.calls = await Promise.all(race.entrants.map((entrant, index) => this.start(`call-${index}`, entrant)));
    for (const [stage, name] of ROUNDS.entries()) {
      await this.publish(stage);
      await this.select(name);
    }
    for (const call of this.calls) {
      const { result } = await context.cancelCall(`cancel-${call.name}`, call);
      host.checked(() => checker.cancelled(context, outcomeOf(call, result)));
    }
    await context.step('finish', () => host.wait(PAUSE_MS));
    // The next attempt repeats these values although no recorded entry lies ahead of it.
    await this.publish(FINAL_STAGE - 2);
    await this.publish(FINAL_STAGE - 1);
    if (race.failsOnceAtEnd && checker.noteEnd(context.jobId)) throw new RangeError('the race has failed');
    context.publish(FINAL_STAGE);
  }

  private start(name: string, entrant: Race['entrants'][number]): Promise<StartedCall> {
    const payload = encodePayload({ ...entrant, caller: this.context.jobId, name } satisfies Entrant);
    const job: HandlerJob = { handler: { handler: RACE_HANDLER, payload }, ...jobSettings({ maxAttempts: 1 }) };
    return this.context.start(name, job);
  }

  private publish(stage: number): Promise<void> {
    this.context.publish(stage);
    return this.host.wait(PAUSE_MS);
  }

  /** Selects among the messages, and the calls and signals that have not won yet. */
  private async select(name: string): Promise<void> {
    const { context, host, checker, race, calls, signals } = this;
    const selected = await context.select(name, { calls, signals, topics: [TOPIC], timeoutMs: race.timeoutMs });
    this.winners.push(winnerOf(selected));
    host.checked(() => checker.selected(context, this.winners));
    if (selected.kind === 'signal') this.signals = signals.filter((signal) => signal !== selected.name);
    if (selected.kind !== 'call') return;
    this.calls = calls.filter((call) => call !== selected.call);
    if (race.failsWithCall) selected.result();
  }
}

function winnerOf(selected: Selected): Winner {
  if (selected.kind === 'call') return { kind: 'call', ...outcomeOf(selected.call, selected.result) };
  return selected.kind === 'message' ? { kind: 'message', data: selected.message.data } : selected;
}

function outcomeOf({ name, jobId }: StartedCall, result: () => unknown): CallOutcome {
  try {
    return { name, jobId, result: result() };
  } catch (error) {
    if (!(error instanceof CallFailed)) throw error;
    return { name, jobId, result: undefined };
  }
}
