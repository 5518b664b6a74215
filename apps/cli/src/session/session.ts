import { hostname, userInfo } from 'node:os';
import { SynodClient, type LogStreamName, type UnavailableNotice } from '@synod/client';
import {
  addFlags,
  CONFIG_OPTIONS,
  option,
  optionName,
  readConfigFile,
  resolveFlags,
  rpcSecurity,
  SECURITY_OPTIONS,
  UsageCommand,
  UsageError,
  type ResolvedOptions,
} from '@synod/config';
import { localClusterAt } from '../connection/local-cluster.js';
import { EXIT } from '../errors/failure.js';
import type { CliIo } from '../io/io.js';
import { writeOut } from '../io/io.js';
import { LogWriter } from '../io/log-writer.js';
import { safeIo } from '../io/safe-io.js';
import { painter, type Paint } from '../output/colours.js';
import { toJson, toYaml } from '../output/json.js';
import { ProgressBar } from '../output/progress.js';
import { renderTable, type Column } from '../output/table.js';
import { programIdentity } from '../sso/program-identity.js';
import { printableFields, printableLine, withOwnCodes } from '../text/printable.js';
import { CONTEXT_NAME, Contexts } from './contexts.js';

export const OUTPUT_FORMATS = ['table', 'json', 'yaml'] as const;

/** The global flags, which every command accepts. */
export const GLOBAL_OPTIONS = {
  address: option.addresses({
    summary: 'Coordinator addresses; any reachable one is enough',
    default: ['127.0.0.1:7401', '127.0.0.1:7402', '127.0.0.1:7403'],
    group: 'Connection',
  }),
  context: option.string({
    summary: 'Context saved by `synod login`; defaults to the current context',
    ...CONTEXT_NAME,
    valueName: 'name',
    group: 'Connection',
  }),
  token: option.string({
    summary:
      'Access token. Other users on this host can see flags, so prefer the environment variable or `synod login`',
    valueName: 'token',
    secret: true,
    group: 'Security',
  }),
  identityTokenFile: option.string({
    summary: 'File with an OpenID Connect token to sign in with, such as that of a Kubernetes service account',
    valueName: 'file',
    group: 'Security',
  }),
  identityAudience: option.string({
    summary: 'Audience of the identity token that is requested in GitHub Actions',
    valueName: 'audience',
    default: 'synod',
    group: 'Security',
  }),
  output: option.choice({
    summary: 'Output format',
    choices: OUTPUT_FORMATS,
    default: 'table',
    group: 'Output',
  }),
  ...SECURITY_OPTIONS,
  ...CONFIG_OPTIONS,
};

export const KEYS_OF_FILE = Object.entries(GLOBAL_OPTIONS).map(([key, definition]) => optionName(key, definition));

/** The values in the file of a saved context. */
export type ContextFile = ReturnType<typeof readConfigFile>;

/** How long to try to reach any coordinator before reporting an error. It is short because a user is waiting. */
const CONNECT_DEADLINE_MS = 3_000;

const CLEAR_SCREEN = withOwnCodes('\u001b[H\u001b[2J');

/** The state that commands share during one run of the CLI: global flags, the client connection and the output. */
export class CliSession {
  /** The process. Its streams clean what is written to them, as {@link safeIo} describes. */
  readonly io: CliIo;
  exitStatus = 0;
  /** The exit status for an error that has no more specific one. */
  failureStatus: number = EXIT.failure;
  /** The command-line arguments, without the paths of node and the script. */
  argv: readonly string[] = [];
  private opened: SynodClient | undefined;
  private resolved: ResolvedOptions<typeof GLOBAL_OPTIONS> | undefined;
  private outageReported = false;
  private watches = false;
  private bar: ProgressBar | undefined;
  private readonly logWriters: Readonly<Record<LogStreamName, LogWriter>>;

  constructor(
    io: CliIo,
    private readonly root: UsageCommand,
  ) {
    this.io = safeIo(io);
    this.logWriters = { stdout: new LogWriter(io.stdout), stderr: new LogWriter(io.stderr) };
  }

  get globals(): ResolvedOptions<typeof GLOBAL_OPTIONS> {
    return (this.resolved ??= this.resolve());
  }

  private resolve(): ResolvedOptions<typeof GLOBAL_OPTIONS> {
    const { env } = this.io;
    const ofConfig = this.configFile();
    const plain = resolveFlags(this.root, GLOBAL_OPTIONS, { env, file: ofConfig });
    const name = plain.context ?? this.contexts.current();
    if (name === undefined) return plain;
    const saved = readConfigFile(this.contexts.fileOf(name), KEYS_OF_FILE);
    const merged = resolveFlags(this.root, GLOBAL_OPTIONS, { env, file: new Map([...saved, ...ofConfig]) });
    // Use the saved login only if every address that this command will call is one of that login's addresses. Otherwise
    // the saved token could be sent to a different cluster.
    const known = [saved.get('address')?.value].flat();
    const token = plain.identityTokenFile === undefined ? merged.token : plain.token;
    if (merged.address.every((address) => known.includes(address))) return { ...merged, token, context: name };
    if (plain.context === undefined) return plain;
    const message = `the context ${name} is for ${known.join(',')}, not ${merged.address.join(',')}: leave out --address and SYNOD_ADDRESS, or --context`;
    throw new UsageError({ code: 'invalidCombination', option: '--context' }, message);
  }

  /** The coordinators' addresses by flags, variables and `--config` alone, whatever the current context is. */
  get addressesWithoutContext(): readonly string[] {
    return resolveFlags(this.root, GLOBAL_OPTIONS, { env: this.io.env, file: this.configFile() }).address;
  }

  private configFile(): ContextFile {
    const { config } = resolveFlags(this.root, CONFIG_OPTIONS, { env: this.io.env });
    return config === undefined ? new Map() : readConfigFile(config, KEYS_OF_FILE);
  }

  get contexts(): Contexts {
    return new Contexts(this.io.env);
  }

  /** Uses this token for all further calls to the cluster. */
  useToken(token: string): void {
    this.resolved = { ...this.globals, token };
    this.opened?.close();
    this.opened = undefined;
  }

  /** Uses only the connection and token of a context's file for all further calls, whatever flags and variables say. */
  useContext(file: ContextFile): void {
    const withoutFlags = new UsageCommand('synod');
    addFlags(withoutFlags, GLOBAL_OPTIONS);
    this.resolved = { ...resolveFlags(withoutFlags, GLOBAL_OPTIONS, { env: {}, file }), output: this.globals.output };
    this.opened?.close();
    this.opened = undefined;
  }

  /** Whether the output format is JSON or YAML instead of a table. */
  get structured(): boolean {
    return this.globals.output !== 'table';
  }

  get writesJson(): boolean {
    return this.globals.output === 'json';
  }

  /** Serializes a value in the format of `--output`, JSON or YAML. */
  document(value: unknown): Buffer {
    if (this.watches) return this.item(value);
    return Buffer.from(this.globals.output === 'yaml' ? toYaml(value) : `${toJson(value)}\n`);
  }

  /** Serializes one item of a stream, as a line of JSON or a YAML document. */
  item(value: unknown): Buffer {
    return Buffer.from(this.globals.output === 'yaml' ? `---\n${toYaml(value)}` : `${toJson(value, 0)}\n`);
  }

  get paint(): Paint {
    return painter(this.io.stdout, this.io.env);
  }

  /** The TLS settings for connections to coordinators. */
  get security() {
    return rpcSecurity(this.globals);
  }

  /** The client for the cluster, created on first use. */
  get client(): SynodClient {
    return (this.opened ??= this.openClient());
  }

  private openClient(): SynodClient {
    const { address, token } = this.globals;
    const local = localClusterAt(address, this.io.env);
    const isStarting = local !== undefined && local.token === undefined;
    return new SynodClient(
      {
        addresses: address,
        security: this.security,
        token,
        // The variables are among the global options already, so the library must not read them again.
        identityTokenFile: '',
        submitter: whoAndWhere(),
        ...(isStarting ? {} : { connectDeadlineMs: CONNECT_DEADLINE_MS }),
        onUnavailable: (notice) => this.reportOutage(notice),
      },
      { minTryMs: this.io.minTryMs, identity: programIdentity(this.io.env, this.globals) },
    );
  }

  private reportOutage({ sinceMs, addresses, said }: UnavailableNotice): void {
    if (this.outageReported || sinceMs < this.io.quietMs) return;
    this.outageReported = true;
    const what = said === '' ? `the cluster does not answer at ${addresses.join(', ')}` : said.replace(/\.$/, '');
    this.note(`${what}; still trying, press Ctrl-C to leave`);
  }

  /** Prints a message for the user on stderr. */
  note(line: string): void {
    this.bar?.hide();
    this.io.stderr.write(`synod: ${printableLine(line)}\n`);
  }

  /** Prints indented lines on stderr, such as a job's output quoted below a note. */
  quote(lines: readonly string[]): void {
    this.bar?.hide();
    this.io.stderr.write(lines.map((line) => `  ${printableLine(line)}\n`).join(''));
  }

  /** Prints on stdout. A string is a description, and is cleaned. Bytes are data, and stay exact in files and pipes. */
  print(content: string | Uint8Array): Promise<void> {
    this.bar?.hide();
    const { stdout } = this.io;
    if (this.watches && stdout.isTTY === true) stdout.write(CLEAR_SCREEN);
    return writeOut(stdout, content);
  }

  /** Prints a chunk of a job's output, which keeps its colours on a terminal. */
  printLog(stream: LogStreamName, chunk: Uint8Array): Promise<void> {
    return this.logWriters[stream].write(chunk);
  }

  /** Switches to `--watch` mode. On a terminal, each new output then replaces the previous one on the screen. */
  beginWatch(): void {
    this.watches = true;
  }

  /** Creates a progress bar on stderr. The session hides the bar whenever it prints a line. */
  progress(total: number, noun: string): ProgressBar {
    this.bar = new ProgressBar(this.io.stderr, this.io.env, total, noun);
    return this.bar;
  }

  /**
   * Prints the description that `text` gives of a value. `text` gets a copy in which each string is one clean line, so
   * that no field can forge a line or shift a column.
   */
  describe<Value>(value: Value, text: (value: Value) => string): Promise<void> {
    return this.print(text(printableFields(value)));
  }

  /** Prints a command's result in the format chosen by `--output`. The default format is {@link describe}'s. */
  async show<Value>(value: Value, text: (value: Value) => string): Promise<void> {
    await (this.structured ? this.print(this.document(value)) : this.describe(value, text));
  }

  /** Prints a list as a JSON or YAML array, or as a table. Instead of an empty table, prints `whenEmpty` on stderr. */
  async showList<Row>(rows: readonly Row[], columns: readonly Column<Row>[], whenEmpty: string): Promise<void> {
    if (!this.structured && rows.length === 0) this.note(whenEmpty);
    else await this.show(rows, (shown) => renderTable(columns, shown, this.io.stdout, this.paint));
  }

  close(): void {
    this.bar?.hide();
    this.opened?.close();
  }
}

/** Returns `user@host`, which is recorded as the submitter of jobs. */
function whoAndWhere(): string {
  return `${userName()}@${hostname()}`;
}

function userName(): string {
  try {
    return userInfo().username;
  } catch {
    // In a container, the uid may have no user name.
    return String(process.getuid?.() ?? 'somebody');
  }
}
