import { unstampedEnvelope } from '@synod/jobs';
import type { Command } from '@synod/jobs';
import { isUnreachable } from './exempt-fields.js';

/** The names in a declaration: the fields of a record, the variants of a choice, or the words of a field. */
export interface Declaration {
  readonly members?: Members;
  /** Set instead of `members` where a record contains itself. */
  readonly laterMembers?: () => Members | undefined;
}

type Members = Readonly<Record<string, Declaration>>;

export const COMMAND_DECLARATIONS = unstampedEnvelope.fields.body.levels.members as Members;

/** The fields that say which variant of a choice a record is. */
const TAGS = ['type', 'kind'];

/**
 * Tracks which of the declared commands, fields, variants and words have occurred in an accepted command. A record that
 * is declared once and used in several places counts once, under the first path that leads to it.
 */
export class DeclaredFields {
  private readonly unseen = new Map<Members, { readonly path: string; readonly names: Set<string> }>();

  constructor() {
    this.declare(COMMAND_DECLARATIONS, '');
    for (const { path, names } of this.unseen.values()) {
      for (const name of names) if (isUnreachable(path + name)) names.delete(name);
    }
  }

  accepted(command: Command): void {
    this.visit(COMMAND_DECLARATIONS, command);
  }

  /** Returns the paths that have not occurred, such as `retryJob.corrected`. */
  missing(): string[] {
    return [...this.unseen.values()].flatMap(({ path, names }) => [...names].map((name) => path + name));
  }

  private declare(members: Members | undefined, path: string): void {
    if (members === undefined || this.unseen.has(members)) return;
    this.unseen.set(members, { path, names: new Set(Object.keys(members)) });
    for (const [name, member] of Object.entries(members)) this.declare(member.members, `${path}${name}.`);
  }

  private visit(members: Members | undefined, value: unknown): void {
    if (members === undefined) return;
    const unseen = this.unseen.get(members)?.names;
    if (typeof value === 'string') return void unseen?.delete(value);
    if (Array.isArray(value)) return value.forEach((item) => this.visit(members, item));
    const record = value as Readonly<Record<string, unknown>>;
    const tag = TAGS.find((name) => name in record && !(name in members));
    const parts = tag === undefined ? Object.entries(record) : [[record[tag] as string, record] as const];
    for (const [name, part] of parts) {
      if (part === undefined || (Array.isArray(part) && part.length === 0)) continue;
      unseen?.delete(name);
      this.visit(members[name]?.members ?? members[name]?.laterMembers?.(), part);
    }
  }
}
