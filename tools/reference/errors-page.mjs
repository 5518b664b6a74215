// Generates docs/reference/errors.md from the declarations in libs/wire/src/errors.
import { loadSource } from '../lib/load-source.mjs';

const FOLDER = 'libs/wire/src/errors';

/** The page's sections, one for each file of declarations. The codes of a `grpcOnly` section are shown without an HTTP status. */
const SECTIONS = [
  { file: 'request-errors', title: 'Any request' },
  { file: 'availability-errors', title: 'Availability' },
  { file: 'http-errors', title: 'HTTP and webhooks' },
  { file: 'job-errors', title: 'Jobs, workflows and output' },
  { file: 'queue-errors', title: 'Queues and the backlog' },
  { file: 'schedule-errors', title: 'Schedules and other definitions' },
  { file: 'value-errors', title: 'Files and large values' },
  { file: 'secret-errors', title: 'Secrets' },
  { file: 'access-errors', title: 'Access' },
  {
    file: 'sso-errors',
    title: 'Single sign-on',
    note: "A provider accepts a sign-in's code only once. After that, an error that would be retried keeps its code, but has gRPC `FAILED_PRECONDITION`, HTTP 409. Start a new sign-in then.",
  },
  { file: 'cluster-errors', title: 'Members, backups and recovery' },
  {
    file: 'worker-errors',
    title: 'Workers',
    grpcOnly: true,
    note: 'The libraries, the agent and the launcher handle these codes. Your own worker follows the [protocol](protocol.md#workers).',
  },
  {
    file: 'peer-errors',
    title: 'Between servers',
    grpcOnly: true,
    note: 'Coordinators and registries return these codes to other processes of the cluster, which may log them.',
  },
  {
    file: 'caller-errors',
    title: 'Raised by the caller itself',
    grpcOnly: true,
    note: 'The TypeScript library, the command line and workers raise these codes themselves.',
  },
];

const INTRODUCTION = `<!-- Written by \`npm run reference\` from ${FOLDER}. Change the declarations there, not this page. -->

# Error codes

An error of the gRPC or HTTP API has a code, such as \`REVISION_MISMATCH\`. Match on the code, because a message may change. Later versions add codes,
so treat one that you don't know by its status.

| caller | where the code is |
|---|---|
| [HTTP](http.md#errors) | The problem's \`code\`. An error without a code of its own has the name of its gRPC status there. |
| [gRPC](protocol.md#clients) | The \`reason\` of the status's \`ErrorInfo\` detail. |
| TypeScript | \`error.facts.reason\` of a \`SynodClientError\`. Its \`error.code\` is a broader kind, such as \`notFound\`. |
| Python | \`error.reason\` of a \`SynodError\`. Its class is a broader kind, such as \`NotFoundError\`. |
| The command line | It prints the message without the code. Its [exit status](../../apps/cli/README.md) tells the kind. |

The libraries also have a few reasons of their own that have no status, such as \`CLIENT_BUSY\` and \`TLS_FAILED\`.

Each code says whether the same request can succeed if you send it again. Repeat a write [with its identity](writes.md), so that it takes effect only once.

| retry | meaning |
|---|---|
| yes | The cause is usually brief. Retry after the delay that the error names, on any coordinator. The libraries do that for most of these codes. |
| later | The cause can pass by itself, but that may take long. Decide whether to wait. |
| no | The request fails again until somebody changes it, or removes the cause. |
`;

export async function errorsPage() {
  const { ERRORS, HTTP_STATUSES, httpStatusOf, ...files } = await loadSource(`
    export { ERRORS, HTTP_STATUSES, httpStatusOf } from './libs/wire/src/index.ts';
    ${SECTIONS.map(({ file }) => `export * as '${file}' from './${FOLDER}/${file}.ts';`).join('\n')}
  `);
  const sections = SECTIONS.map((section) => ({
    ...section,
    errors: Object.values(files[section.file]).flatMap(Object.entries),
  }));
  checkEachStandsOnce(Object.keys(ERRORS), sections);

  function entry([code, error], grpcOnly) {
    const named = (grpc, http) => [grpc && `gRPC \`${grpc}\``, !grpcOnly && `HTTP ${http}`].filter(Boolean).join(', ');
    const others = Object.entries(error.otherStatuses ?? {}).map(([status, when]) => {
      const other = status in HTTP_STATUSES ? named(status, HTTP_STATUSES[status].status) : `HTTP ${status}`;
      return `\nWhen ${when}: ${other}.`;
    });
    const usual = `${named(error.status, httpStatusOf(error).status)}. Retry: ${error.retry}.`;
    return `### ${code}\n\n${error.meaning}\n${error.action}\n\n${usual}${others.join('')}\n`;
  }

  const texts = sections.flatMap(({ title, note, grpcOnly, errors }) => [
    `## ${title}\n`,
    ...(note === undefined ? [] : [`${note}\n`]),
    ...errors.map((error) => entry(error, grpcOnly)),
  ]);
  return [INTRODUCTION, ...texts].join('\n');
}

function checkEachStandsOnce(codes, sections) {
  const listed = sections.flatMap(({ errors }) => errors.map(([code]) => code));
  for (const code of new Set([...codes, ...listed])) {
    if (!codes.includes(code)) throw new Error(`${code} is missing in ERRORS: add its file to error-codes.ts`);
    if (!listed.includes(code)) throw new Error(`${code} is in no section of errors.md: add its file to SECTIONS`);
    if (listed.indexOf(code) !== listed.lastIndexOf(code)) throw new Error(`${code} is declared twice: remove one`);
  }
}
