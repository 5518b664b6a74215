import type { Message } from '../message.js';

/** The texts of a message, shortened to fit the limits of Teams, Discord and Mattermost, with mentions disabled. */
export interface ChatText {
  readonly title: string;
  readonly details: string;
  /** The job's last lines, or empty. */
  readonly output: string;
  readonly footer: string;
  readonly tone: 'bad' | 'good' | 'neutral';
}

/** The colour of the bar beside a message, as RGB. */
export const COLOURS = { bad: '#d1242f', good: '#1a7f37', neutral: '#0969da' };

// Discord has the lowest limits: 256 characters for a title, and 4,096 for the details, the output and the link.
const MAX_TITLE_CHARACTERS = 250;
const MAX_DETAILS_CHARACTERS = 1_500;
const MAX_OUTPUT_CHARACTERS = 1_800;
/** Keeps one long detail, such as a job's error message, from pushing out the details after it. */
const MAX_DETAIL_CHARACTERS = 700;

const ZERO_WIDTH_SPACE = '\u200b';
/**
 * Matches the first character of markup that acts even in a code block, or ends the block: `@name` (but no mail
 * address), `<@id>`, `<!channel>`, `<at>name</at>`, and a run of backticks.
 */
const ACTIVE_MARKUP = /(?<![\p{L}\p{N}])@|<(?=[@!]|\/?at\b)|`(?=`)/giu;

export function chatText({ title, details, job, incidentKey, id, status, type }: Message): ChatText {
  const shortDetails = details.map((detail) => keepStart(inert(detail), MAX_DETAIL_CHARACTERS));
  const isProblem = type !== 'test' && type !== 'signal';
  return {
    title: keepStart(inert(title), MAX_TITLE_CHARACTERS),
    details: keepStart(shortDetails.join('\n'), MAX_DETAILS_CHARACTERS),
    output: keepEnd(inert(job?.lastLines.join('\n') ?? ''), MAX_OUTPUT_CHARACTERS),
    footer: `incident ${incidentKey}, message ${id}`,
    tone: status === 'over' ? 'good' : isProblem ? 'bad' : 'neutral',
  };
}

/** Returns the details and the output as Markdown code blocks, in which links and other formatting have no effect. */
export function codeBlocks({ details, output }: ChatText): string {
  return [details, output]
    .filter((text) => text !== '')
    .map((text) => `\`\`\`\n${text}\n\`\`\``)
    .join('\n');
}

function inert(text: string): string {
  return text.replace(ACTIVE_MARKUP, `$&${ZERO_WIDTH_SPACE}`);
}

// If a cut splits a surrogate pair, `keepStart` and `keepEnd` drop the remaining half, which is not valid Unicode.
export function keepStart(text: string, maxCharacters: number): string {
  return text.length <= maxCharacters ? text : `${text.slice(0, maxCharacters - 1).replace(/\p{Cs}$/u, '')}…`;
}

function keepEnd(text: string, maxCharacters: number): string {
  return text.length <= maxCharacters ? text : `…${text.slice(1 - maxCharacters).replace(/^\p{Cs}/u, '')}`;
}
