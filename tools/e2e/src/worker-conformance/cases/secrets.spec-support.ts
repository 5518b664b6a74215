import { readJsonResult } from '@synod/client';
import type { JobSpec } from '@synod/client';
import { MESSAGE_MAX_CHARACTERS } from '@synod/wire';
import { NEVER_MS, type ConformanceCase, type Fixture } from '../fixture.js';

const MASK = '[synod:secret]';
const KEY = 'sk-4eC39HqLyjWDarjtT1zdp7dc';
const PASSWORD = 'ö"\\ +%41🙂';

const textOf = (bytes: Uint8Array | undefined): string => new TextDecoder().decode(bytes);

/** `quote` gets its text in hexadecimal, so that the text itself is no value of the payload. */
function quoteJob(secrets: unknown, text: string, secretPayload = true): JobSpec {
  const json = { secrets, hex: Buffer.from(text).toString('hex') };
  return { handler: { handler: 'quote', json, secretPayload }, lostAfterMs: NEVER_MS };
}

async function logOf(fixture: Fixture, jobId: string): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const { data } of fixture.client.logs(jobId)) chunks.push(data);
  return textOf(Buffer.concat(chunks));
}

/** What a job shows of its secret payload. */
export const SECRET_CASES = {
  places: {
    claim: 'a secret payload is masked in the log, the progress, the message and the stack trace',
    async check(fixture) {
      const job = await fixture.run(quoteJob({ key: KEY, pin: 987654 }, `key ${KEY} and pin 987654 have expired`));
      const [attempt] = job.attempts;
      const masked = `key ${MASK} and pin ${MASK} have expired`;
      expect(attempt?.errorType).toBe('ConformanceError');
      expect(attempt?.message).toContain(masked);
      expect(textOf(attempt?.stderrTail)).toContain(masked);
      expect(JSON.parse(attempt?.progressValue ?? '')).toEqual({ key: MASK, pin: MASK });
      expect(textOf(attempt?.stdoutTail)).toBe(
        `${masked}\n[progress 50%] ${masked} \t[value] ${attempt?.progressValue}\n`,
      );
      const log = await logOf(fixture, job.jobId);
      expect(log).toContain(masked);
      expect(log).not.toMatch(/sk-4e|987654/);
    },
  },

  forms: {
    claim: 'a secret is also masked when it is escaped, shortened, or part of JSON inside the payload',
    async check(fixture) {
      const inJson = JSON.stringify(PASSWORD).slice(1, -1);
      const forms = [
        PASSWORD,
        inJson,
        JSON.stringify(inJson).slice(1, -1),
        String.raw`\u00f6\"\\ +%41\ud83d\ude42`,
        String.raw`\xc3\xb6"\\ +%41\xf0\x9f\x99\x82`,
        encodeURIComponent(PASSWORD),
        new URLSearchParams({ p: PASSWORD }).toString().slice(2),
        KEY.slice(0, 10),
        KEY.slice(-10),
        'line two',
        'hunter2',
      ];
      const secrets = [PASSWORD, KEY, 'line one\n  line two', '{"login":"hunter2"}', 'abc', true];
      const job = await fixture.run(quoteJob(secrets, `<${forms.join('><')}> abc true`));
      const [line] = textOf(job.attempts[0]?.stdoutTail).split('\n');
      expect(line).toBe(`${`<${MASK}>`.repeat(forms.length)} abc true`);
    },
  },

  cut: {
    claim: 'a message that is cut in the middle of a secret shows none of that secret',
    async check(fixture) {
      for (const before of [8, 26]) {
        const job = await fixture.run(quoteJob(KEY, `${'.'.repeat(MESSAGE_MAX_CHARACTERS - before)}${KEY}`));
        expect(job.attempts[0]?.message).toContain('....');
        expect(job.attempts[0]?.message).not.toContain('sk-');
      }
    },
  },

  unmasked: {
    claim: 'the result of a job with a secret payload is not masked, and neither is an ordinary payload',
    async check(fixture) {
      const echo = await fixture.run({ handler: { handler: 'echo', json: KEY, secretPayload: true } });
      expect(readJsonResult(echo.attempts[0]?.result ?? new Uint8Array())).toBe(KEY);
      const ordinary = await fixture.run(quoteJob(KEY, KEY, false));
      expect(ordinary.attempts[0]?.message).toContain(KEY);
    },
  },
} satisfies Record<string, ConformanceCase>;
