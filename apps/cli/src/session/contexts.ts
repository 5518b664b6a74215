import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, EXIT } from '../errors/failure.js';
import { writeAtomically } from '../io/atomic-write.js';
import type { CliIo } from '../io/io.js';
import { toYaml } from '../output/json.js';

export const CONTEXT_NAME = { pattern: /^\w[\w.-]{0,63}$/, patternText: 'up to 64 letters, digits and . _ -' };

const ENDING = '.yaml';
/** Marks a context whose token is a session. It is a comment, because earlier versions refuse unknown keys. */
const SESSION_MARK = '# The token is a session of single sign-on.\n';

/**
 * The saved connections ("contexts") to the clusters that the user has logged in to. Each context is a file in the same
 * format as a `--config` file.
 */
export class Contexts {
  /** The directory of the context files. Undefined if neither HOME nor XDG_CONFIG_HOME is set. */
  private readonly folder: string | undefined;

  constructor({ XDG_CONFIG_HOME, HOME }: CliIo['env']) {
    const base = XDG_CONFIG_HOME || (HOME && join(HOME, '.config'));
    this.folder = base ? join(base, 'synod', 'contexts') : undefined;
  }

  names(): string[] {
    const files = this.folder !== undefined && existsSync(this.folder) ? readdirSync(this.folder) : [];
    return files
      .filter((file) => file.endsWith(ENDING))
      .map((file) => file.slice(0, -ENDING.length))
      .sort();
  }

  current(): string | undefined {
    if (this.folder === undefined || !existsSync(this.at('current'))) return undefined;
    const name = readFileSync(this.at('current'), 'utf8').trim();
    return this.names().includes(name) ? name : undefined;
  }

  /** Returns the path of a context's file. @throws CliError `contextUnknown` */
  fileOf(name: string): string {
    const names = this.names();
    if (names.includes(name)) return this.at(name + ENDING);
    const known = names.length === 0 ? 'synod login makes one' : `there is ${names.join(', ')}`;
    throw new CliError('contextUnknown', `no context ${name}: ${known}`, EXIT.notFound);
  }

  isSession(name: string): boolean {
    return readFileSync(this.fileOf(name), 'utf8').startsWith(SESSION_MARK);
  }

  async save(name: string, options: object, { isSession = false } = {}): Promise<void> {
    mkdirSync(this.at(''), { recursive: true, mode: 0o700 });
    const text = (isSession ? SESSION_MARK : '') + toYaml(options);
    await writeAtomically(this.at(name + ENDING), [Buffer.from(text)], 'the context');
  }

  async use(name: string): Promise<void> {
    this.fileOf(name);
    await writeAtomically(this.at('current'), [Buffer.from(`${name}\n`)], 'the context');
  }

  remove(name: string): void {
    rmSync(this.fileOf(name));
  }

  private at(file: string): string {
    if (this.folder === undefined)
      throw new CliError('fileUnreadable', 'contexts are kept in your home: set HOME or XDG_CONFIG_HOME');
    return join(this.folder, file);
  }
}
