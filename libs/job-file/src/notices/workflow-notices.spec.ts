import { checkJobFiles } from '../check/check-job-files.js';

const bundle = () => Promise.resolve({ sha256: 'a'.repeat(64) });

/** Returns the problems and notices of a file, which may include `inner.yaml`. */
async function check(text: string, inner = '') {
  const source = {
    nameOf: () => 'f',
    read: () => Promise.resolve(text),
    readIncluded: () => inner,
    packer: { pack: bundle, load: bundle, readPayload: () => Promise.resolve(Buffer.alloc(0)) },
  };
  const { problems, notices } = await checkJobFiles(source, ['f']);
  return { problems: problems.map(({ message }) => message), notices };
}

const containing = (text: string): unknown => expect.stringContaining(text);
const when = (condition: string, task = 'exec: ./a') => `jobs: {a: {${task}}, b: {exec: b, when: '${condition}'}}`;
const lastly = (steps: string) => `jobs: {a: {exec: a}, b: {exec: b, needs: a}, c: {exec: c}, ${steps}}`;
const nested = (keys: string, inner: string) =>
  `{params: {p: {default: x}}, jobs: {n: {forEach: [a], ${keys} jobs: {a: {${inner}}}}}}`;

it.each([
  [when('a.exitCode == 3'), "reads a.exitCode, which is a field of a's result, not its exit status"],
  [when('a == 1 or a.exit_code != 0'), 'not its exit status'],
  [when('a.rc > 0'), 'not its exit status'],
  [when('a.status == Failed'), 'not its state: write needs: {a: failed}'],
  [when('a.Succeeded == true'), 'not its state'],
  [when('a.result == success', 'http: "http://a"'), 'but the result of a request has the fields status and body'],
  [when('a.statusCode == 200', 'http: "http://a"'), 'read a.status, or a.body.statusCode'],
  [when('a.outputs.result == heads'), 'not its output'],
  [when('a == heads', 'exec: echo heads'), 'but a only prints'],
  ['jobs: {a: {exec: ls}, b: {exec: b, forEach: a.stdout}}', 'not its output'],
  ['jobs: {a: {exec: a}, b: {params: {p: {}}, with: {p: a.exitCode}, jobs: {c: {exec: c}}}}', 'not its exit status'],
  [when('a.rows > 0', 'jobs: {c: {exec: c}}'), 'a is a workflow that returns nothing'],
  [when('a.branch =~^release'), 'compares with the text "~^release", because when has no patterns'],
  [when('a.n > 1 and a.branch =~release'), 'no patterns'],
  [when('a == release/*'), 'no patterns'],
  [when('a != "^v[0-9]+$"'), 'no patterns'],
  [when('a == /^release/'), 'no patterns'],
  [when('a == release%'), 'no patterns'],
  [nested('', 'exec: echo $SYNOD_ITEM'), "$SYNOD_ITEM, which the steps of a nested workflow don't get"],
  [nested('', 'jobs: {b: {exec: echo $SYNOD_ARRAY_INDEX}}'), "the steps of a nested workflow don't get"],
  [nested('', 'exec: echo $SYNOD_PARAM_P'), "$SYNOD_PARAM_P, which a nested workflow doesn't inherit"],
  [nested('params: {p: {}}, with: {p: {value: "{{item}}"}},', 'exec: a'), 'has {{item}} in with.p'],
  [nested('params: {p: {default: $HOME}},', 'exec: a'), 'has $HOME in default'],
  [nested('params: {p: {enum: [a]}}, with: {p: item},', 'exec: a, when: params.p == b'), 'never true'],
  [nested('timeout: 1m,', 'exec: a, timeout: 1h'), 'times out after 1m'],
])('%s gets one notice: %s', async (text, notice) => {
  expect(await check(text)).toEqual({ problems: [], notices: [containing(notice)] });
});

it.each([
  lastly('z: {exec: z, always: true, needs: [b, c]}'),
  lastly('z: {exec: z, always: true, when: b == 1}'),
  lastly('z: {exec: z, always: true, needs: []}'),
  'jobs: {a: {exec: a, always: true}, b: {exec: b, always: true}, c: {exec: c, needs: [a, b]}, d: {exec: d, needs: c}}',
  'jobs: {a: {exec: a, always: true}}',
  when('a.exitCode == 3', 'handler: a'),
  when('a.exitCode == 3', `script: 'a || echo "{\\"exitCode\\": $?}" > "$SYNOD_RESULT"'`),
  when('a.status == ready'),
  when('a.status == 200 and a.body.status == failed', 'http: "http://a"'),
  when('a == heads', 'exec: echo heads > "$SYNOD_RESULT"'),
  when('a.rows > 0', 'result: c, jobs: {c: {exec: c}}'),
  when('a == ~/data or a == "/srv/" or a == 50% or a == "*" or a == "$"'),
  'jobs: {x-ray: {exec: a}, b: {exec: b}}',
  nested('params: {p: {}}, with: {p: item},', 'forEach: [b], exec: echo $SYNOD_PARAM_P $SYNOD_ITEM'),
  `{env: {SYNOD_PARAM_Q: a}, jobs: {n: {result: a, jobs: {a: {exec: echo $SYNOD_PARAM_Q}}}}}`,
  'schedules: {s: {every: 1d, jobs: {n: {jobs: {a: {exec: echo $SYNOD_DATE}, b: {wait: {}}}}}}}\n' +
    'notifications: {n: {to: "mailto:a", schedule: s, on: signal}}',
  'x-a: &a {retries: 1}\nschedules: {s: {x-b: &b {exec: a}, jobs: {a: {<<: [*a, *b], x-c: 1}}}}',
])('%s gets no notice', async (text) => {
  expect(await check(text)).toEqual({ problems: [], notices: [] });
});

it.each([
  [when('a =~ ^release'), 'there are no patterns'],
  [when('a =~ "^release"'), 'there are no patterns'],
  [when('a !~ release'), 'there are no patterns'],
  ['jobs: {x-base: &base {retries: 1}, a: {<<: *base, exec: a}}', 'move it beside that key'],
  ['http: {url: "http://a", x-api-key: a}', 'has the key x-api-key'],
  ['{exec: a, pool: db}', 'has the key pool: write queue: NAME'],
])('%s is refused with the hint: %s', async (text, hint) => {
  expect((await check(text)).problems).toEqual([containing(hint)]);
});

it('a notice about an included file has its line there, where it can be turned off', async () => {
  const inner =
    'env:\n  A: $B\njobs:\n  a:\n    exec: echo $SYNOD_ITEM\n  b:\n    exec: echo $SYNOD_DATE # synod-ignore';
  const { notices } = await check('jobs: {n: {workflow: inner.yaml, env: {C: d}}}', inner);
  expect(notices).toEqual([
    containing('inner.yaml:2: step n has $B'),
    containing('inner.yaml:5: step n: step a reads'),
  ]);
});
