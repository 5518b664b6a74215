import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parentPort } from 'node:worker_threads';
import { USED_DAYS_MUST_REACH } from '../checkers/used-days/rules.js';
import { parseArguments, USAGE } from './arguments.js';
import type { FuzzerArguments } from './arguments.js';
import { Campaign } from './campaign.js';
import type { Finding } from './campaign.js';
import { isRare } from './coverage/exempt-fields.js';
import { PAIR_COUNT } from './coverage/feature-pairs.js';
import { PREFETCH_SITUATIONS } from './coverage/prefetch-situations.js';
import { RACE_SITUATIONS } from './coverage/race-situations.js';
import type { LogReport } from './log-runner.js';
import { loadRelease } from './release.js';
import { runAndCheckLastStep, runScript } from './run-script.js';
import type { Script } from './script.js';
import { shrink } from './shrink.js';
import { runLogsInThread, serveSeeds } from './threads.js';

/**
 * With `--all-fields`, logs are added up to this number while a field is missing. Several fields are accepted in only
 * about one log of a hundred, so a few hundred logs would miss one by chance.
 */
const MAX_LOGS_FOR_ALL_FIELDS = 1_000;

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
  const { releaseCommit } = options.kind;
  if (releaseCommit !== undefined) {
    // Loading the release here builds it once, before the threads need it.
    print(
      `comparing with commit ${releaseCommit}, up to feature level ${loadRelease(releaseCommit).MAX_FEATURE_LEVEL}`,
    );
  }
  print(`fuzzing from seed ${options.seed}`);
  const campaign = new Campaign();
  const startMs = performance.now();
  const neverReached = () => (options.needsAllFields ? gapsOf(campaign) : []);
  let startedLogs = 0;
  const nextSeed = (): number | undefined => {
    const isDone = startedLogs >= options.logs || performance.now() - startMs >= options.durationMs;
    if (isDone && (neverReached().length === 0 || startedLogs >= MAX_LOGS_FOR_ALL_FIELDS)) return undefined;
    startedLogs += 1;
    return options.seed + startedLogs - 1;
  };
  const onReport = (report: LogReport): void => {
    campaign.add(report);
    const { seed, failure } = report;
    if (failure !== undefined) print(`seed ${seed}, after ${campaign.commands} commands: ${failure.fault.kind}`);
    const gaps = campaign.logs % 10 === 0 ? neverReached() : [];
    if (gaps.length > 0) print(`not reached after ${campaign.logs} logs: ${gaps.join(', ')}`);
  };
  const thread = { file: __filename, kind: options.kind, nextSeed, onReport };
  await Promise.all(Array.from({ length: Math.min(options.jobs, options.logs) }, () => runLogsInThread(thread)));

  printSummary(campaign, performance.now() - startMs);
  for (const finding of campaign.findings.values()) await shrinkAndSave(finding, options.directory);
  if (neverReached().length > 0) print(`never accepted or reached: ${neverReached().join(', ')}`);
  return campaign.findings.size > 0 || neverReached().length > 0 ? 1 : 0;
}

/** Returns the fields and situations that a campaign must reach, and has not reached yet. */
function gapsOf({ missingFields, situations }: Campaign): readonly string[] {
  const missingSituations = [...Object.keys(USED_DAYS_MUST_REACH), ...RACE_SITUATIONS, ...PREFETCH_SITUATIONS].filter(
    (name) => situations.get(name) === 0,
  );
  return [...missingFields.filter((path) => !isRare(path)), ...missingSituations];
}

function printSummary(campaign: Campaign, elapsedMs: number): void {
  const { logs, commands, acceptedCommands, missingFields, fieldCount, pairs, situations, findings } = campaign;
  const { user, system } = process.cpuUsage();
  const perSecond = Math.round(commands / (elapsedMs / 1e3));
  const perCpuSecond = Math.round(commands / ((user + system) / 1e6));
  print(`logs      ${logs}`);
  print(`commands  ${commands} applied, ${acceptedCommands} of them accepted`);
  print(`speed     ${perSecond} commands a second, ${perCpuSecond} for each second of CPU time`);
  print(`pairs     ${pairs.size} of ${PAIR_COUNT} pairs of features met on one job`);
  print(`fields    ${fieldCount - missingFields.length} of ${fieldCount} declared commands, fields and words accepted`);
  if (missingFields.length > 0 && missingFields.length <= 80) print(`          not yet: ${missingFields.join(', ')}`);
  print(`reached   ${Array.from(situations, ([name, count]) => `${name} in ${count}`).join(', ')}`);
  print(`faults    ${findings.size}`);
}

async function shrinkAndSave(finding: Finding, directory: string): Promise<void> {
  const file = join(directory, `${finding.seed}.json`);
  const save = (script: Script) => writeFileSync(file, `${JSON.stringify(script, undefined, 2)}\n`);
  mkdirSync(directory, { recursive: true });
  // Save the original script first, so that it can be replayed during the minutes that shrinking takes.
  save(finding.script);
  print(`\n${finding.fault.kind}: in ${finding.logs} logs, first with seed ${finding.seed}`);
  print(finding.fault.detail);
  print(`shrinking ${file}`);
  const showsAtEnd = (await runAndCheckLastStep(finding.script))?.kind === finding.fault.kind;
  const { script, fault } = await shrink(finding, showsAtEnd ? runAndCheckLastStep : runScript);
  save(script);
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

if (parentPort === null) void main(process.argv.slice(2)).then((status) => (process.exitCode = status));
else serveSeeds(parentPort);
