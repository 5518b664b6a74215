import type { JobSpec } from '@synod/client';
import { checkJobFiles, type SubmissionFlags } from '../check/check-job-files.js';
import { exportedFile } from '../write/exported-file.js';
import { placeholderInKey, placeholderInSecret } from './key-placeholders.js';

interface Setting {
  readonly name?: string;
  readonly included?: string;
  readonly flags?: SubmissionFlags;
}

async function check(text: string, { name = 'f', included = '', flags }: Setting = {}) {
  const bundle = () => Promise.resolve({ sha256: 'a'.repeat(64) });
  const source = {
    nameOf: () => name,
    read: () => Promise.resolve(text),
    readIncluded: () => included,
    packer: { pack: bundle, load: bundle, readPayload: () => Promise.resolve(Buffer.from('${FROM_FILE}')) },
  };
  const { problems, notices } = await checkJobFiles(source, [name], flags);
  return { problems: problems.map(({ message }) => message), notices };
}

const ACCEPTED = { problems: [], notices: [] };
const P = '"${A_LONG_ENOUGH_NAME}"';
const SECRET_ENV = `env: {PW: ${P}}, secretEnv: [PW]`;
const request = (keys: string) => `http: {url: "http://a", method: POST, ${keys}}`;

/** Each file has a placeholder in the named field, and would be valid if that text were meant. */
const FILES = [
  ['webhook.key', `schedules: {s: {webhook: {verify: token, key: ${P}}, job: {exec: a}}}`],
  ['idempotencyKey', `{idempotencyKey: ${P}, jobs: [{exec: a}]}`],
  ['uniqueKey', `{exec: a, uniqueKey: ${P}}`],
  ['uniqueKey', `{uniqueKey: ${P}, jobs: {a: {exec: a}, b: {exec: b, needs: a}}}`],
  ['limitKey', `jobs: {a: {jobs: {b: {exec: b, limitKey: ${P}}}}}`],
  ['limitKey', `{exec: a, onFailure: {exec: b, limitKey: ${P}}}`],
  ['limitKey', `{scheduleId: s, spec: {job: {exec: {command: a}, limitKey: ${P}}}}`],
  ['placementKey', `schedules: {s: {job: {exec: a, placementKey: ${P}}}}`],
  ['alias', `{exec: a, keep: {}, alias: ${P}}`],
  ['env.PW', `{exec: a, ${SECRET_ENV}}`],
  ['env.PW', `{script: eval "$(ssh-agent)", ${SECRET_ENV}}`],
  ['env.PW', `{${SECRET_ENV}, jobs: [{exec: a}, {exec: b}]}`],
  ['env.PW', `{${SECRET_ENV}, jobs: {a: {exec: a}, b: {exec: b, needs: a}}}`],
  ['env.PW', `{env: {PW: a}, secretEnv: [PW], jobs: {a: {exec: a}, b: {exec: b, needs: a, env: {PW: ${P}}}}}`],
  ['env.PW', `{env: {PW: ${P}}, jobs: {a: {exec: a}, b: {exec: b, needs: a, secretEnv: [PW]}}}`],
  ['env.PW', `schedules: {s: {${SECRET_ENV}, job: {exec: a}}}`],
  ['env.PW', `schedules: {s: {job: {exec: a}, onFailure: {exec: b, ${SECRET_ENV}}}}`],
  ['stdin', `exec: {command: a, stdin: ${P}, secretStdin: true}`],
  ['payload', `{handler: h, payload: {card: ${P}}, secretPayload: true}`],
  ['body', request(`body: {password: ${P}}, secretBody: true`)],
  ['headers.X-Token', request(`headers: {X-Token: ${P}}, secretHeaders: [X-Token]`)],
  ['headers.authorization', request('headers: {authorization: Bearer $TOKEN}')],
  ['headers.Idempotency-Key', request(`headers: {Idempotency-Key: ${P}}`)],
  ['to', 'notifications: {n: {to: ["mailto:a", "slack:https://a/${HOOK}"]}}'],
] as const;

it.each(FILES)('a placeholder in %s is refused once: %s', async (field, text) => {
  const { problems } = await check(text);
  expect(problems).toEqual([expect.stringContaining(` in ${field}, where nothing expands it: `)]);
});

it.each(FILES)('a comment lets a placeholder in %s through: %s', async (_field, text) => {
  expect(await check(`${text} # synod-ignore`)).toEqual(ACCEPTED);
});

it.each([
  ['webhook.key', 'schedules: {s: {webhook: {verify: stripe, key: $KEY}, job: {exec: a}}}'],
  ['signingKey', `notifications: {n: {to: "https://a/b", signingKey: ${P}}}`],
  ['to', `notifications: {n: {to: ${P}}}`],
  ['url', 'http: https://ann:${PASSWORD}@a/b'],
  ['fetch.url', `{exec: a, fetch: {url: "https://ann:$PASSWORD@a/b", sha256: ${'a'.repeat(64)}}}`],
])('a placeholder in %s is named as the cause, whatever else is wrong with the value', async (field, text) => {
  expect((await check(text)).problems).toEqual([expect.stringContaining(` in ${field}, where nothing expands it: `)]);
});

it.each([
  ['a later document', `exec: a\n---\nqueues: {q: {}}\nidempotencyKey: ${P}`, 'f:4'],
  ['a step', `jobs:\n  a:\n    exec: a\n  b:\n    needs: a\n    exec: b\n    limitKey: ${P}`, 'f:7'],
  ['an included file', 'jobs:\n  a:\n    workflow: inner.yaml', 'inner.yaml:3'],
  ['the line below an ignored one', `exec: a\nlimitKey: ${P} # synod-ignore\nuniqueKey: ${P}`, 'f:3'],
])('a refusal has the line of a placeholder in %s', async (_where, text, position) => {
  const included = `secretEnv: [PW]\nenv:\n  PW: ${P}\njobs:\n  b:\n    exec: b`;
  expect((await check(text, { included })).problems).toEqual([expect.stringMatching(`^${position}\\b`)]);
});

it('a JSON file is told of x-synod-ignore, which lets only the listed keys through', async () => {
  const job = { exec: 'a', limitKey: '$A', uniqueKey: '$B', 'x-synod-ignore': ['limitKey'] };
  const { problems } = await check(JSON.stringify(job), { name: 'f.json' });
  expect(problems).toEqual([expect.stringContaining('add "x-synod-ignore": ["uniqueKey"]')]);
});

it("a key from the command line replaces the file's placeholder", async () => {
  const flags = { idempotencyKey: 'run-1' };
  expect(await check('{idempotencyKey: run-$DATE, jobs: [{exec: a}]}', { flags })).toEqual(ACCEPTED);
});

it.each([
  '{handler: h, payloadFile: card.json, secretPayload: true}',
  'exec: {command: sh, stdin: echo $HOME, secretStdin: true}',
  'schedules: {s: {webhook: {verify: token}, job: {exec: a}}}',
])('%s has no placeholder of its own, and is accepted', async (text) => {
  expect(await check(text)).toEqual(ACCEPTED);
});

it.each(['yaml', 'json'] as const)(
  'an export in %s of keys that look like placeholders is accepted',
  async (format) => {
    const step: JobSpec = { http: { url: 'http://a', headers: { Authorization: '$TOKEN' } }, limitKey: '${A}' };
    const job = { workflow: { steps: [{ name: 'a', job: step }] }, onFailure: { ...step, placementKey: '{{ b }}' } };
    const spec = { timing: { onRequest: true }, job } as const;
    expect(await check(exportedFile([], [{ scheduleId: 's', paused: false, spec }], format) ?? '')).toEqual(ACCEPTED);
  },
);

const PLACEHOLDERS = [
  '${NAME}',
  '${name}',
  '${NAME:-x}',
  '${NAME:?must be set}',
  '${env:NAME}',
  '${var.webhook-key}',
  '${OUTER:-${INNER}}',
  '$NAME',
  '$webhook_key',
  '$webhookKey',
  '$env:NAME',
  'run-$DATE',
  'whsec_$KEY',
  'v2$DEPLOY_KEY.x',
  'Bearer $TOKEN',
  'Bearer $token',
  '$NAME\n',
  'postgres://ann:$PASSWORD@db/shop',
  '{"token":"$TOKEN"}',
  '$(cat /run/secrets/key)',
  '$(date +%F)',
  '$(<key)',
  '$(NAME)',
  '`cat key`',
  '{{name}}',
  '{{ name | default("a") }}',
  '{{ .Values.template.key }}',
  '${{ secrets.KEY }}',
  '%DATE%',
  "<%= ENV['KEY'] %>",
  '#{Key}#',
  '<your-key-here>',
  '__WEBHOOK_KEY__',
  'Bearer [synod:secret]',
  '[synod:secret]\n',
];

it.each(PLACEHOLDERS)('%j is a placeholder in a key and in a secret', (text) => {
  expect([placeholderInKey(text), placeholderInSecret(text)]).toEqual([expect.any(String), expect.any(String)]);
});

it.each(['run-$date-1', 'run$DATE', 'run-`date`', 'run-$((DAY + 1))', 'run%DATE%'])(
  '%j is a placeholder in a key',
  (text) => {
    expect(placeholderInKey(text)).toBeDefined();
  },
);

it.each([
  '$DeployKey',
  '$deploy_key2',
  '%deploy_key%',
  '{DEPLOY_KEY}',
  '{env:KEY}',
  '@DEPLOY_KEY@',
  '<YOUR_KEY_1>',
  '<path:secret/data/app#key>',
  '((deploy-key))',
  '[[ .key ]]',
  '<< parameters.key >>',
])('%j is a placeholder if it is the whole secret', (text) => {
  expect(placeholderInSecret(text)).toBeDefined();
  expect(placeholderInSecret(`x7${text}q`)).toBeUndefined();
});

it.each([
  'price-$5',
  'caf%C3%AAB%20',
  'Outer$Inner',
  '{user:1}:cart',
  'caf%C3%A9%E2ABC%20',
  '<1@example.org>',
  '{"a":{"b":1}}',
])('%j is a real key', (text) => {
  expect(placeholderInKey(text)).toBeUndefined();
});

it.each([
  '$2b$10$N9qo8uLOickgx2ZMRZoMyeIjZAgcfl7p92ldGxad68LJZdL17lhWy',
  '$2y$12$AB/DEF.GHI',
  '$argon2id$v=19$m=65536,t=3,p=4$c2FsdA$RdescudvJCsgt3ub',
  '$apr1$SALT$HASH',
  '$6$salt/$UM/fqf1scgz',
  'Z9rSlT%IREE%qz81',
  'pbkdf2_sha256$600000$SALT$HASH=',
  'pa$$word',
  '$ecretf0rt3st',
  '[true]',
  'x-$ABC-1',
  '$Tr0ub4dor&3',
  'k9$Qz{7(%a`',
  '{"$set":{"a":{"b":1}}}',
  '{"query":"query($ID: ID!) { a }"}',
  '{"template":"Hi {{name}}"}',
  '<a><token>b</token></a>',
  '[synod:secret]',
])('%j is a real secret', (text) => {
  expect(placeholderInSecret(text)).toBeUndefined();
});

it.each([
  ['${PASSWORD:-hunter2}', '${PASSWORD}'],
  ['hunter2-${SUFFIX}', '${SUFFIX}'],
  ['$DEPLOY_KEY', '$DEPLOY_KEY'],
  ['$UPERSECRET', 'a placeholder'],
  ['$(echo hunter2)', 'a placeholder'],
  ['{{ key | default("hunter2") }}', 'a placeholder'],
])('the secret %j is described only as %j', (text, description) => {
  expect(placeholderInSecret(text)).toBe(description);
});
