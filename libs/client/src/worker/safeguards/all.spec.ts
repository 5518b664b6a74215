import { getMaxListeners } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { TestClient, type TestClientOptions } from '../../testing.js';
import { collectWarnings } from '../../values/warnings.spec-support.js';
import { defineHandler } from '../handlers/define-handler.js';
import { SynodWorker } from '../worker.js';

const warnings = collectWarnings();
const work = defineHandler('work');

type Disabled = TestClientOptions['disableSafeguards'];

function run(handler: Parameters<typeof work.handler>[0], disableSafeguards?: Disabled): Promise<unknown> {
  return new TestClient({ handlers: [work.handler(handler)], disableSafeguards }).run(work.job());
}

it.each([[['leftovers', 'leftover']], ['leftovers'], [true], [null]])(
  'disableSafeguards: %j is refused with the list of names',
  (given) => {
    const create = () => new SynodWorker({ handlers: { work: () => 1 }, disableSafeguards: given as Disabled });
    expect(create).toThrow(expect.objectContaining({ code: 'invalidArgument' }) as Error);
    expect(create).toThrow('abort-listeners, error-classes, extra-slots');
  },
);

it('a warning names its safeguard, and turning that safeguard off ends the warning', async () => {
  const handler: Parameters<typeof run>[0] = ({ step }) => void step('mail', () => delay(1));
  await run(handler, ['unawaited-steps']);
  await run(handler, 'all');
  expect(warnings).toEqual([]);
  await run(handler, ['leftovers']);
  expect(warnings).toEqual([expect.stringContaining('(safeguard unawaited-steps)')]);
});

it('without error-classes, a replayed error keeps its name and fields, but not its class', async () => {
  class CardDeclined extends Error {
    override readonly name = 'CardDeclined';
    readonly code = 51;
  }
  const handler: Parameters<typeof run>[0] = async ({ step, sleep }) => {
    const error = await step('charge', () => Promise.reject(new CardDeclined())).catch(
      (thrown: CardDeclined) => thrown,
    );
    await sleep('nap', 1);
    return [error.name, error.code, error instanceof CardDeclined];
  };
  expect(await run(handler)).toEqual(['CardDeclined', 51, true]);
  expect(await run(handler, ['error-classes'])).toEqual(['CardDeclined', 51, false]);
});

it.each<[Disabled]>([[undefined], ['all']])(
  "a handler's signal takes any number of listeners, with disableSafeguards: %j",
  async (disabled) => {
    expect(await run(({ signal }) => String(getMaxListeners(signal)), disabled)).toBe('Infinity');
  },
);
