import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from './processes.js';

/**
 * A fenced code block of the documentation. Tests follow a page from the top, as a reader would, with a new shell for
 * each block. The words after the opening fence say how a block is treated:
 * - `sh` is run and must exit with status 0, or with the status given as in `sh status=4`.
 * - `sh background` keeps running while the later blocks run.
 * - `sh definitions` defines variables or functions, and so is run before each later block of its page.
 * - `sh elsewhere` needs a host or program that tests don't have, so only its syntax is checked.
 * - `sh on=a,b` is run on each of these hosts by `deployment.release.spec.ts`.
 * - `text output` is the expected stdout of the previous block. `…` matches anything.
 * - `LANGUAGE file=NAME` is written to that file, for later blocks to use.
 * - `text` and `mermaid` are for display only.
 */
export interface Snippet {
  readonly language: string;
  readonly words: readonly string[];
  readonly text: string;
  /** The line number of the opening fence, counted from 1. */
  readonly line: number;
  /** The nearest heading above the block, or empty if there is none. */
  readonly heading: string;
}

const DISPLAY_ONLY = new Set(['text', 'mermaid']);
/** Matches the options that may follow `sh` on the opening line of a Markdown code block. */
const PLACE = /^(background|definitions|elsewhere|status=\d+|on=[a-z,]+)$/;

const FENCE = /^```(.*)$/;

export function snippetsOf(markdown: string): Snippet[] {
  const snippets: Snippet[] = [];
  let open: { info: string; line: number; lines: string[] } | undefined;
  let heading = '';
  markdown.split('\n').forEach((text, index) => {
    const info = FENCE.exec(text)?.[1];
    if (info === undefined && open === undefined) heading = /^#+ (.*)$/.exec(text)?.[1] ?? heading;
    else if (info === undefined) open?.lines.push(text);
    else if (open === undefined) open = { info, line: index + 1, lines: [] };
    else {
      const [language = '', ...words] = open.info.trim().split(/\s+/);
      snippets.push({ language, words, text: `${open.lines.join('\n')}\n`, line: open.line, heading });
      open = undefined;
    }
  });
  if (open !== undefined) throw new Error(`the block of line ${String(open.line)} has no end`);
  return snippets;
}

/** Returns the only command of a page, or of one section, that starts with `beginning`, without its trailing comment. */
export function commandOf(page: string, beginning: string, section?: string): string {
  const lines = snippetsOf(readFileSync(join(ROOT, page), 'utf8'))
    .filter(({ heading }) => section === undefined || heading === section)
    .flatMap(({ text }) => text.replaceAll(/\\\n */g, '').split('\n'));
  const found = lines.filter((line) => line.startsWith(beginning));
  if (found.length !== 1) throw new Error(`${page} has ${String(found.length)} commands that begin with ${beginning}`);
  return (found[0] ?? '').replace(/ +# .*/, '');
}

/** Whether a snippet is run, rather than written to a file, only displayed or checked for syntax. */
export function isRun({ language, words }: Snippet): boolean {
  return language === 'sh' && words[0] !== 'elsewhere';
}

/** Whether a snippet's opening fence has one of the forms that `SnippetRun` understands. */
export function isClassified(snippet: Snippet): boolean {
  const { language, words } = snippet;
  if (language === 'sh') return words.length === 0 || (words.length === 1 && PLACE.test(words[0] ?? ''));
  return DISPLAY_ONLY.has(language) || fileOf(snippet) !== undefined;
}

/** The name of the file that a snippet is to be written to. */
export function fileOf({ words }: Snippet): string | undefined {
  return words.find((word) => word.startsWith('file='))?.slice('file='.length);
}

/** Whether `printed` matches the output shown in a document, where `…` matches anything. */
export function isAsShown(printed: string, shown: string): boolean {
  const parts = shown.trim().split('…');
  const pattern = parts.map((part) => part.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')).join('[^]*?');
  return new RegExp(`^${pattern}$`).test(printed.trim());
}

export interface SnippetPlace {
  /** The directory where files are written and commands are run. */
  readonly directory: string;
  readonly env: NodeJS.ProcessEnv;
  /** Shell code that runs before each block, such as functions that stand in for commands. */
  readonly prelude?: string;
  /** Values for the placeholders that a reader would replace, such as ID. */
  readonly placeholders?: Readonly<Record<string, string>>;
}

/**
 * Sets up the situation that a section of a document describes, and returns the values of that section's placeholders.
 */
export type Arrange = () => Promise<Readonly<Record<string, string>>>;

/** Runs the shell code blocks of documentation pages, all in the same working directory. */
export class SnippetRun {
  private readonly background = new Set<ChildProcess>();

  constructor(private readonly place: SnippetPlace) {}

  /**
   * Runs a document's blocks in order and returns how many ran. Throws at the first block that doesn't behave as
   * documented. `arrange` maps a heading to a setup function, which is called before the first block under that
   * heading.
   */
  async follow(document: string, arrange: Readonly<Record<string, Arrange>> = {}): Promise<number> {
    let printed = '';
    let count = 0;
    let heading = '';
    let definitions = '';
    let words: Readonly<Record<string, string>> = {};
    for (const snippet of snippetsOf(readFileSync(join(ROOT, document), 'utf8'))) {
      if (snippet.heading !== heading) words = (await arrange[snippet.heading]?.()) ?? {};
      heading = snippet.heading;
      const where = `${document}:${String(snippet.line)}`;
      if (snippet.language === 'text' && snippet.words[0] === 'output') {
        if (!isAsShown(printed, snippet.text))
          throw new Error(`${where}: shown is\n${snippet.text}printed was\n${printed}`);
      } else if (fileOf(snippet) !== undefined) {
        writeFileSync(join(this.place.directory, fileOf(snippet) ?? ''), snippet.text);
      } else if (snippet.language === 'sh' && snippet.words[0] === 'definitions') {
        definitions += snippet.text;
      } else if (snippet.language === 'sh') {
        printed = await this.run({ ...snippet, text: definitions + snippet.text }, where, words);
        count += 1;
      } else if (!DISPLAY_ONLY.has(snippet.language)) {
        throw new Error(`${where}: say what this block is: sh, text, or file=NAME behind its language`);
      }
    }
    return count;
  }

  private async run({ words, text }: Snippet, where: string, given: Readonly<Record<string, string>>): Promise<string> {
    const { directory, env, prelude = '', placeholders = {} } = this.place;
    const elsewhere = words[0] === 'elsewhere';
    const wanted = Number(/^status=(\d+)$/.exec(words[0] ?? '')?.[1] ?? 0);
    const filled = Object.entries({ ...placeholders, ...given }).reduce(
      (filling, [word, value]) => filling.replace(new RegExp(`\\b${word}\\b`, 'g'), value),
      text,
    );
    const options = elsewhere ? ['-n'] : ['-e', '-o', 'pipefail'];
    const child = spawn('bash', [...options, '-c', `${prelude}\n${filled}`], {
      cwd: directory,
      env,
      // The block gets its own process group, so that its child processes can be stopped with it.
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let stdout = '';
    let stderr = '';
    child.stdout.on('data', (data: Buffer) => (stdout += data.toString()));
    child.stderr.on('data', (data: Buffer) => (stderr += data.toString()));
    const ended = new Promise<number | null>((resolve) => child.once('exit', resolve));
    if (words[0] === 'background') {
      this.background.add(child);
      return '';
    }
    const status = await ended;
    if (status !== wanted) throw new Error(`${where}: status ${String(status)}\n${filled}\n${stdout}${stderr}`);
    return stdout;
  }

  /** Stops the blocks that are running in the background. */
  async close(): Promise<void> {
    await Promise.all(
      [...this.background].map(async (child) => {
        if (child.exitCode !== null || child.signalCode !== null) return;
        const ended = new Promise((resolve) => child.once('exit', resolve));
        process.kill(-(child.pid ?? 0), 'SIGTERM');
        await ended;
      }),
    );
  }
}
