import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkJobFiles } from '../check/check-job-files.js';
import type { IncludeReader } from '../read/included-files.js';
import { parseJobFile } from '../read/job-file.js';
import { Notices } from '../read/notices.js';
import { Recovery } from '../read/recovery.js';
import { checkKeys } from './check-keys.js';
import { missingTargets } from './missing-targets.js';
import { noticeFiles } from './notice-files.js';

const ROOT = join(__dirname, '../../../..');
const NOW_MS = Date.UTC(2027, 0, 1);
const bundle = () => Promise.resolve({ sha256: 'a'.repeat(64) });

function noticesAt(text: string, readIncluded?: IncludeReader): string[] {
  const notices = new Notices();
  const file = parseJobFile(text, 'f', notices, undefined, readIncluded);
  checkKeys(file);
  noticeFiles([file], NOW_MS);
  return [...notices.lines(), ...notices.errors().map(({ message }) => message)];
}

/** Returns the notices of a file, which must be valid. */
async function noticesOf(text: string): Promise<string[]> {
  const source = {
    nameOf: () => 'f',
    read: () => Promise.resolve(text),
    packer: { pack: bundle, load: bundle, readPayload: () => Promise.resolve(Buffer.alloc(0)) },
  };
  expect((await checkJobFiles(source, ['f'])).problems).toEqual([]);
  return noticesAt(text);
}

const when = (declaration: string, condition: string) =>
  `{params: {p: {${declaration}}}, jobs: {a: {exec: a}, b: {exec: b, when: '${condition}'}}}`;
const schedule = (keys: string, job = 'exec: a') => `schedules: {s: {${keys}, job: {${job}}}}`;
const watching = (keys: string) =>
  `${schedule('every: 1h')}\nnotifications: {n: {to: 'mailto:a', schedule: s, ${keys}}}`;
const DAILY = 'cron: 0 6 * * *, timeZone: Europe/Berlin';

it.each([
  [when('enum: [staging, production]', 'params.p == prod'), 'never true: p can only be staging, production'],
  [
    when('enum: [staging, production]', 'a == 1 and params.p != prod'),
    'params.p != prod in when, which is always true',
  ],
  [when('type: integer, enum: [1, 2]', 'params.p > 2'), 'never true'],
  [when('type: integer', 'params.p == 1.5'), 'p is an integer'],
  [when('type: integer', 'params.p > 1 and params.p < 2'), 'true for no value'],
  [when('type: boolean', 'params.p == true or params.p == false'), 'true for every value'],
  [when('pattern: "v[0-9]+"', 'params.p == latest'), 'must match v[0-9]+'],
  [when('default: False', 'params.p == false'), 'whose default "False"'],
  [when('', 'a == x and a == y'), 'true for no value'],
  [when('', 'a != x or a != y'), 'true for every value'],
  [when('', 'a.n > 5 and a.n < 3'), 'true for no value'],
  [when('', 'a.day == $SYNOD_DATE'), '$SYNOD_DATE in when'],
  ['{exec: a, env: {PATH: "/opt:$PATH"}}', '$PATH in env.PATH'],
  ['{exec: a, env: {DAY: "$(date +%F)"}}', '$(date +%F) in env.DAY'],
  ['exec: [python3, etl.py, --day, $SYNOD_DATE]', '$SYNOD_DATE in args'],
  ['exec: [bash, run.sh, "${DAY}"]', '${DAY} in args'],
  ['exec: [sh, -c, echo $1, sh, $HOME]', '$HOME in args'],
  [`exec: curl -d '{"day":"$SYNOD_JOB_ID"}' a`, 'put it in double quotes'],
  ['exec: [grep, "${SYNOD_DATE}", log]', '${SYNOD_DATE} in exec'],
  ['script: "#!/usr/bin/python3\\nprint(\'${SYNOD_DATE}\')"', 'os.environ'],
  ['{exec: a, env: {FILE_PATTERN: "a-${SYNOD_DATE}*"}}', 'in env.FILE_PATTERN'],
  ['exec: [$HOME/run]', '$HOME in command'],
  ['exec: [dump, shop, ">", out.sql]', '> in args'],
  ['{script: a, args: ["{{ ds }}"]}', '{{ ds }} in args'],
  ['exec: ./load {{ day }}', '{{ day }} in exec'],
  ['script: "#!/usr/bin/python3\\nprint(\'{{ params.a }}\')"', '{{ params.a }} in script'],
  ['{exec: a, cwd: /data/$USER}', '$USER in cwd'],
  ['{exec: a, image: b, mounts: ["/data/$DAY:/data"]}', '$DAY in mounts'],
  ['{exec: {command: a, stdin: "day=${DAY}"}}', '${DAY} in stdin'],
  ['http: http://example.org/${SYNOD_DATE}', '${SYNOD_DATE} in url'],
  ['http: {url: "http://a", headers: {X-Day: day $DAY}}', '$DAY in headers.X-Day'],
  ['http: {url: "http://a", method: POST, body: {day: "{{ ds }}"}}', '{{ ds }} in body'],
  ['{handler: h, payload: {day: $SYNOD_DATE}}', '$SYNOD_DATE in payload'],
  ['{exec: a, params: {day: {default: $TODAY}}}', '$TODAY in default'],
  ['{exec: a, onFailure: {http: "http://a/$SYNOD_FAILED_JOB_ID"}}', 'onFailure has $SYNOD_FAILED_JOB_ID in url'],
  ['{exec: echo $SYNOD_PARAM_DRYRUN, params: {dryRun: {}}}', 'write $SYNOD_PARAM_DRY_RUN'],
  ['exec: echo $SYNOD_DATE', 'only the runs of a schedule'],
  ['exec: echo $SYNOD_ITEM', 'only jobs with forEach'],
  [`workdays: {w: {}}\n${schedule('cron: 0 6 * * sun, workdays: w')}`, 'none of its times is a working day'],
  [`workdays: {w: {weekdays: [sat]}}\n${schedule('cron: 0 6 1W * *, workdays: w, onDayOff: next')}`, 'write 1 for'],
  [schedule(`${DAILY}, jitter: 1h, late: 30m`), 'make late longer than 1h'],
  [watching('on: late'), 'never late'],
  [watching('on: signal'), 'no step with wait'],
  [watching('on: cluster'), 'alerts ignore'],
  ['{exec: a, retries: 2, retry: {initial: 2h}}', 'cuts every delay to 1h'],
  ['{exec: a, retries: 0, retry: {initial: 1m}}', 'tried only once'],
  ['{http: "http://a", retry: {notRetriedExitCodes: [404]}}', 'only commands have an exit status'],
  ['{http: {url: "http://a", requestTimeout: 5m}, timeout: 1m}', 'raise timeout'],
  ['{exec: a, placement: random, placementKey: k}', 'the placement random ignores'],
  ['{timeout: 2h, jobs: {a: {wait: {timeout: 3d}}}}', 'wait.timeout 3d'],
  ['{timeout: 2h, jobs: {a: {exec: a, poll: {timeout: 12h}}, b: {exec: b}}}', 'poll.timeout 12h'],
  ['{queues: {q: {maxRunning: 2}}, jobs: [{exec: a, queue: q, limitKey: k}]}', 'limits nothing'],
  [
    '{queues: {q: {maxRunning: 2}}, jobs: [{jobs: {a: {exec: a, queue: q, forEach: [x], limitKeyFrom: item}}}]}',
    'limitKeyFrom, which limits nothing',
  ],
  ['queues: {q: {maxRunning: 2, maxRunningPerKey: 5}}', 'no key reaches'],
])('%s gets one notice: %s', async (text, notice) => {
  expect(await noticesOf(text)).toEqual([expect.stringContaining(notice)]);
});

it.each([
  when('enum: [staging, production]', 'params.p == production'),
  when('type: integer, enum: ["01", "02"]', 'params.p == 1'),
  when('type: number', 'params.p > 1 and params.p < 1.0001'),
  when('type: integer', 'params.p > 1 and params.p < 3'),
  when('', 'params.p != x and params.p != y'),
  when('', 'a == 7 and a != "7"'),
  when('', 'a > 9007199254740992 and a < 9007199254740994'),
  'jobs: {a: {exec: a}, b: {exec: b, needs: a}, c: {exec: c, needs: {a: failed, b: finished}}}',
  'exec: echo $HOME ${USER} $(date)',
  'exec: [sudo, -u, app, /bin/bash, -eo, pipefail, -c, echo $HOME]',
  `exec: psql -c "select '$SYNOD_JOB_ID'"`,
  `exec: psql -c "select '$SYNOD_JOB_ID', $(cat "a")"`,
  `exec: echo 'a'$SYNOD_JOB_ID'b'`,
  `exec: timeout 5 sh -c 'echo $SYNOD_JOB_ID'`,
  `script: "psql <<END\\nselect '$SYNOD_JOB_ID'\\nEND"`,
  `exec: [python3, -c, "os.system('echo $SYNOD_JOB_ID')"]`,
  '{exec: a, env: {A: $B}, x-synod-ignore: [env.A]}',
  'exec: a\nenv:\n  A: ${B} # synod-ignore: the program expands it',
  schedule(`${DAILY}, until: 2026-03-05T12:00`),
  'exec: [ssh, host, echo $HOME]',
  'exec: [awk, "{print $NF}"]',
  'exec: [node, -e, "console.log(`${a}`)"]',
  'exec: [cut, -d, "|", -f, "1"]',
  '{image: busybox, args: [-c, echo $HOME]}',
  '{exec: {command: sh, stdin: echo $HOME}}',
  'exec: docker inspect --format "{{.State}} {{json .Config}}" a',
  'exec: sed "s/{{ name }}/a/" page.html',
  'script: "#!/usr/bin/python3\\nprint(f\'{{a}}\')"',
  '{exec: eval "$COMMAND", env: {COMMAND: echo $HOME}}',
  '{exec: a, env: {HASH: $2b$10$ABC.d, PRICE: $5, LOG_FORMAT: "${time}"}}',
  '{exec: a, env: {PW: x-$ABC-1}, secretEnv: [PW]}',
  'http: {url: "http://a?$filter=b", method: POST, body: {$set: {a: {b: 1}}, template: "Hi {{name}}"}}',
  'exec: echo ${SYNOD_DATE:-today}',
  '{env: {SYNOD_DATE: 2027-03-05}, jobs: {a: {exec: echo $SYNOD_DATE}, b: {exec: b}}}',
  schedule(DAILY, 'exec: a, onFailure: {exec: echo $SYNOD_DATE $SYNOD_FAILED_JOB_ID}'),
  schedule('cron: 0 0 * * *, timeZone: Europe/Berlin, until: 2027-03-05'),
  schedule(`${DAILY}, until: 2027-03-05T23:59:59`),
  schedule('cron: 0 6 * * mon#2'),
  '{timeout: 1m, jobs: {a: {exec: a}, b: {exec: b, needs: a, always: true, timeout: 5m}}}',
])('%s gets no notice', async (text) => {
  expect(await noticesOf(text)).toEqual([]);
});

it.each([
  ['beside exec', 'exec: a\nenv:\n  A: b\n  B: $C', 4],
  ['inside exec', 'exec:\n  command: a\n  env:\n    B: $C', 4],
  ['in a list of words', 'exec:\n  - a\n  - b\n  - $C', 4],
  ['beside jobs', 'jobs:\n  - exec: a\nenv:\n  B: $C', 4],
  ["beside a schedule's job", 'schedules:\n  s:\n    job: {exec: a}\n    env:\n      B: $C', 5],
  ['in labels beside a job', 'schedules:\n  s:\n    job: {exec: a}\n    labels:\n      b: $C', 5],
  ['in onFailure beside a job', 'schedules:\n  s:\n    job: {exec: a}\n    onFailure:\n      http: http://a/$C', 5],
  ['below an ignored line', 'exec: a\nenv:\n  A: $C # synod-ignore\n  B: $C', 4],
  ['in a step of a schedule', 'schedules:\n  s:\n    jobs:\n      a:\n        queue: q\n        http: http://a/$C', 6],
])('a notice has the line of a value that stands %s', (_where, text, line) => {
  expect(noticesAt(text)).toEqual([expect.stringMatching(`^f:${line}: `)]);
});

const inDocs = readdirSync(join(ROOT, 'docs'), { recursive: true, encoding: 'utf8' }).map((name) => `docs/${name}`);
const pages = ['README.md', 'apps/cli/README.md', ...inDocs].filter((name) => name.endsWith('.md'));

it('no excerpt of a job file in the manual has a refused mistake', () => {
  const blocks = pages.flatMap((page) => [
    ...readFileSync(join(ROOT, page), 'utf8').matchAll(/^```(?:yaml|text)(?! file=| output).*\n([^]*?)^```/gm),
  ]);
  const excerpts = blocks.map(([, text = '']) => text).filter((text) => /^(?:jobs|schedules|exec):/m.test(text));
  expect(excerpts.length).toBeGreaterThan(0);
  for (const text of excerpts) {
    const notices = new Notices();
    // An excerpt may leave out keys, or name a file that its page doesn't show.
    noticeFiles([parseJobFile(text, 'f', notices, new Recovery(() => undefined))], NOW_MS);
    expect({ text, errors: notices.errors() }).toEqual({ text, errors: [] });
  }
});

it('no job file in the manual gets a notice', () => {
  const blocks = pages.flatMap((page) =>
    Array.from(
      readFileSync(join(ROOT, page), 'utf8').matchAll(/^```yaml file=(\S+).*\n([^]*?)^```/gm),
      ([, name, text = '']) => ({
        page,
        name,
        text,
      }),
    ),
  );
  const jobFiles = blocks.filter(({ text }) =>
    /^(?:jobs|schedules|queues|notifications|exec|script|http):/m.test(text),
  );
  expect(jobFiles.length).toBeGreaterThan(10);
  for (const { page, text } of jobFiles) {
    const readIncluded = (path: string) => blocks.find((it) => it.page === page && it.name === path)?.text ?? '';
    const targets = missingTargets([parseJobFile(text, 'f', undefined, undefined, readIncluded)]);
    expect({ page, notices: noticesAt(text, readIncluded), targets }).toEqual({ page, notices: [], targets: [] });
  }
});
