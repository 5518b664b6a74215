import { VERSION } from '@synod/base';
import { addFlags, InformationRequested, UsageCommand } from '@synod/config';
import { Help, type Command } from 'commander';
import { addShortFlags, refuseAmbiguousShortFlags, withFlagAdvice } from './aliases/flag-aliases.js';
import { resolveAliases } from './aliases/resolve-aliases.js';
import { addApplyCommand, addDiffCommand } from './commands/definitions/apply.js';
import { addAuditCommand } from './commands/security/audit.js';
import { addBulkCommand } from './commands/jobs/bulk.js';
import { addClusterCommand } from './commands/cluster/cluster.js';
import { addCompletionCommand } from './commands/completion.js';
import { addDevCommand, REAL_MODULES, type DevCommandModules } from './commands/dev.js';
import { addEventsCommand } from './commands/jobs/events.js';
import { addImportCommand } from './commands/definitions/import.js';
import { addJobCommand } from './commands/jobs/job.js';
import { addJobsCommand } from './commands/jobs/jobs.js';
import { addLimitCommand } from './commands/limits/limit.js';
import { addLoginCommands } from './commands/security/login.js';
import { addNotifyCommand } from './commands/definitions/notify.js';
import { addWorkdaysCommand } from './commands/schedules/workdays.js';
import { addPlacementCommand } from './commands/workers/placement.js';
import { addPlanCommand } from './commands/definitions/plan.js';
import { addQueueCommand } from './commands/queues/queue.js';
import { addRunCommand } from './commands/submit/run.js';
import { addScheduleCommand } from './commands/schedules/schedule.js';
import { addSchemaCommand } from './commands/definitions/schema.js';
import { addSetupCommand } from './commands/setup.js';
import { addStatsCommands } from './commands/jobs/stats.js';
import { addSecretCommand } from './commands/security/secret.js';
import { addSsoCommand } from './commands/security/sso.js';
import { addSubmitCommand } from './commands/submit/submit.js';
import { addTlsCommand } from './commands/security/tls.js';
import { addTokenCommand } from './commands/security/token.js';
import { addValidateCommand } from './commands/definitions/validate.js';
import { addWorkerCommand } from './commands/workers/worker.js';
import { addWorkflowCommand } from './commands/jobs/workflow.js';
import { isUnreachable, unreachableLine } from './connection/advice.js';
import { splitRetryAdvice, describeFailure, EXIT } from './errors/failure.js';
import { ignoreChoiceCase, trimIds } from './flags/flags.js';
import { warnOfRepeatedFlags } from './flags/repeated-flags.js';
import { USUAL_FLAGS } from './flags/usual-flags.js';
import { refuseReplacedBytes } from './flags/utf8-arguments.js';
import type { CliIo } from './io/io.js';
import { CliSession, GLOBAL_OPTIONS } from './session/session.js';

const EXIT_STATUSES = `
Exit statuses:
  0    success
  1    failure
  2    usage error
  3    no such job or worker
  4    no coordinator is reachable, or the cluster is unavailable
  124  timed out while waiting
  130  interrupted by Ctrl-C
  run, submit --wait and job wait exit with the status of the job's command
  (128 + N for signal N)

Getting started:
  synod dev                          run a local cluster, until Ctrl-C
  synod run -- sh -c 'echo hello'    run a command on that cluster`;

/** Builds the tree of all commands, and the session that they share. */
export function buildCommands(
  io: CliIo,
  dev: DevCommandModules = REAL_MODULES,
): { readonly root: UsageCommand; readonly session: CliSession } {
  const root = new UsageCommand('synod');
  const session = new CliSession(io, root);
  root
    .description(
      'Synod is a highly available job scheduler. Use this tool to submit jobs, follow them and manage the cluster.',
    )
    .version(VERSION, '--version', 'print the version')
    .addHelpText('after', EXIT_STATUSES);
  addFlags(root, GLOBAL_OPTIONS);
  addCommands(root, session, dev);
  configureCommandTree(root, session);
  return { root, session };
}

/** Adds the top-level commands, under the headings and in the order of `synod --help`. */
function addCommands(root: UsageCommand, session: CliSession, dev: DevCommandModules): void {
  root.commandsGroup('Run jobs:');
  addRunCommand(root, session);
  addSubmitCommand(root, session);
  addPlanCommand(root, session);

  root.commandsGroup('Follow and change jobs:');
  addJobsCommand(root, session);
  addJobCommand(root, session);
  addWorkflowCommand(root, session);
  addBulkCommand(root, session);
  addStatsCommands(root, session);
  addEventsCommand(root, session);

  root.commandsGroup('Work with job files:');
  addApplyCommand(root, session);
  addDiffCommand(root, session);
  addValidateCommand(root, session);
  addSchemaCommand(root, session);

  root.commandsGroup('Manage schedules, queues and alerts:');
  addScheduleCommand(root, session);
  addWorkdaysCommand(root, session);
  addImportCommand(root, session);
  addQueueCommand(root, session);
  addLimitCommand(root, session);
  addNotifyCommand(root, session);

  root.commandsGroup('Operate the cluster:');
  addClusterCommand(root, session, dev.appsDir);
  addWorkerCommand(root, session);
  addPlacementCommand(root, session);

  root.commandsGroup('Sign in and control access:');
  addLoginCommands(root, session);
  addTokenCommand(root, session);
  addSsoCommand(root, session);
  addSecretCommand(root, session);
  addAuditCommand(root, session);

  root.commandsGroup('Set up:');
  addDevCommand(root, session, dev);
  addSetupCommand(root, session);
  addTlsCommand(root, session);
  addCompletionCommand(root, session);
}

/**
 * Runs one command line and resolves with its exit status. Never throws and never exits the process. Tests pass `dev`
 * to replace the modules of `synod dev`.
 */
export async function runCli(argv: readonly string[], io: CliIo, dev?: DevCommandModules): Promise<number> {
  const { root, session } = buildCommands(io, dev);
  let words = argv;
  let running: Command | undefined;
  root.hook('preAction', (_root, command) => {
    refuseAmbiguousShortFlags(root, words);
    running = command;
  });
  try {
    for (const [index, word] of argv.entries()) refuseReplacedBytes(word, `argument ${index + 1}`);
    words = argv.length === 0 ? ['--help'] : resolveAliases(root, argv);
    session.argv = words;
    await root.run(words);
    return session.exitStatus;
  } catch (error) {
    if (error instanceof InformationRequested) {
      await session.print(error.output);
      return error.exitStatus;
    }
    const { fault, advice } = splitRetryAdvice(error, running);
    const { line, status } = describeFailure(withFlagAdvice(fault, root, words), running);
    const message = isUnreachable(fault) ? await unreachableLine(fault, session.security) : line;
    session.note(message + advice);
    return status === EXIT.failure ? session.failureStatus : status;
  } finally {
    session.close();
  }
}

/** A command as a list of commands shows it. Its alias is left out, so that the help teaches one spelling. */
function subcommandTerm(command: Command): string {
  return new Help().subcommandTerm(command).replace(`|${command.alias()}`, '');
}

/**
 * Applies the settings that all CLI commands share to `command` and its subcommands. The help lists the global flags,
 * short flags are accepted, whitespace around ids is trimmed, choices are case-insensitive, and a repeated flag gets a
 * warning.
 */
function configureCommandTree(command: UsageCommand, session: CliSession): void {
  const helpWidth = Math.min(120, session.io.stdout.columns ?? 100);
  command.configureHelp({ showGlobalOptions: true, sortSubcommands: false, helpWidth, subcommandTerm });
  const usualFlags = USUAL_FLAGS[command.path()];
  if (usualFlags !== undefined) command.usualFlags(usualFlags);
  addShortFlags(command);
  trimIds(command);
  ignoreChoiceCase(command);
  // The global flags refuse a second value themselves.
  if (command.parent !== null) warnOfRepeatedFlags(command, (line) => session.note(line));
  for (const child of command.commands) if (child instanceof UsageCommand) configureCommandTree(child, session);
}
