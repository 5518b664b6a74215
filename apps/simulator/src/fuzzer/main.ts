import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArguments, USAGE } from './arguments.js';
import type { FuzzerArguments } from './arguments.js';
import { Campaign } from './campaign.js';
import type { Finding } from './campaign.js';
import { isRare } from './coverage/exempt-fields.js';
import { runAndCheckLastStep, runScript } from './run-script.js';
import type { Script } from './script.js';
import { shrink } from './shrink.js';

/** With `--all-fields`, logs are added up to this number while a field is missing. It usually takes about thirty. */
const MAX_LOGS_FOR_ALL_FIELDS = 150;

async function main(argv: readonly string[]): Promise<number> {
  let options: FuzzerArguments;
  try {
    options = parseArguments(argv);
  } catch (error) {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\nsee --help\n`);
    return 2;
  }
  if (options.help) {
    process.stdout.write(USAGE);
    return 0;
  }
  return options.replayFile === undefined ? fuzz(options) : replay(options.replayFile);
}

async function fuzz(options: FuzzerArguments): Promise<number> {
  print(`fuzzing from seed ${options.seed}`);
  const campaign = new Campaign(options.isCrowded);
  const endMs = performance.now() + options.durationMs;
  const lacksFields = () => options.needsAllFields && !campaign.fields.missing().every(isRare);
  const isDone = () => campaign.logs >= options.logs || performance.now() >= endMs;
  while (!isDone() || (lacksFields() && campaign.logs < MAX_LOGS_FOR_ALL_FIELDS)) {
    const finding = await campaign.run(options.seed + campaign.logs);
    if (finding === undefined) continue;
    print(`seed ${finding.seed}, after ${finding.afterCommands} commands: ${finding.fault.kind}`);
  }
  printSummary(campaign);
  for (const finding of campaign.findings.values()) await shrinkAndSave(finding, options.directory);
  if (lacksFields())
    print(
      `never accepted: ${campaign.fields
        .missing()
        .filter((path) => !isRare(path))
        .join(', ')}`,
    );
  return campaign.findings.size > 0 || lacksFields() ? 1 : 0;
}

function printSummary({ logs, commands, acceptedCommands, fields, pairs, findings }: Campaign): void {
  const { user, system } = process.cpuUsage();
  const perSecond = Math.round(commands / ((user + system) / 1e6));
  const missing = fields.missing();
  print(`logs      ${logs}`);
  print(`commands  ${commands} applied, ${acceptedCommands} of them accepted, ${perSecond} per second of CPU time`);
  print(`pairs     ${pairs.reached} of ${pairs.total} pairs of features met on one job`);
  print(`fields    ${fields.total - missing.length} of ${fields.total} declared commands, fields and words accepted`);
  if (missing.length > 0 && missing.length <= 80) print(`          not yet: ${missing.join(', ')}`);
  print(`faults    ${findings.size}`);
}

async function shrinkAndSave(finding: Finding, directory: string): Promise<void> {
  print(`\n${finding.fault.kind}: in ${finding.logs} logs, first with seed ${finding.seed}`);
  const showsAtEnd = (await runAndCheckLastStep(finding.script))?.kind === finding.fault.kind;
  const { script, fault } = await shrink(finding, showsAtEnd ? runAndCheckLastStep : runScript);
  const file = join(directory, `${finding.seed}.json`);
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, `${JSON.stringify(script, undefined, 2)}\n`);
  print(fault.detail);
  print(`shrunk to: ${script.steps.flatMap(({ actions }) => actions.map(({ type }) => type)).join(', ')}`);
  print(`again: npm run fuzz -- --replay ${file}`);
}

async function replay(file: string): Promise<number> {
  const fault = await runScript(JSON.parse(readFileSync(file, 'utf8')) as Script);
  print(fault?.detail ?? 'no fault');
  return fault === undefined ? 0 : 1;
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

void main(process.argv.slice(2)).then((status) => (process.exitCode = status));
