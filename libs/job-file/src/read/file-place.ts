import { dirname } from 'node:path';
import { Literal, type YamlDocument, type YamlPath } from '@synod/config';
import type { Notices } from './notices.js';

/** A location in a job file, for error messages: `jobs.yaml:7: job 2: exec: env: PORT`. */
export class FilePlace {
  constructor(
    readonly file: string,
    private readonly document: YamlDocument,
    private readonly notices: Notices,
    private readonly path: YamlPath = [],
    private readonly names: readonly string[] = [],
    /** The top of the file that the step at this location includes. */
    readonly included?: FilePlace,
  ) {}

  /**
   * Returns the location of a mapping key or list index. `name` is its label in messages; pass an empty string to add
   * no label.
   */
  at(key: string | number, name = String(key)): FilePlace {
    const inner = this.inner([key]);
    return name === '' ? inner : inner.called(name);
  }

  /**
   * Returns the location in the job file of the field that a validation error names, such as `exec.args[2]`. Error
   * messages show `field` as the location's label.
   */
  field(field: string): FilePlace {
    const keys = field.split(/[.[\]]+/).filter((part) => part !== '');
    const place = this.inner(keys.map((key) => (/^\d+$/.test(key) ? Number(key) : key.replaceAll('"', ''))));
    return field === '' ? place : place.called(field);
  }

  /** Whether the file has a value at `path` below this location. */
  has(path: YamlPath): boolean {
    return this.depthOf(path) === path.length || this.included?.has(path) === true;
  }

  /** Returns the value at this location as it was typed, if it is a scalar. */
  text(): string | undefined {
    const value = this.valueAt(this.path);
    if (value instanceof Literal) return value.text;
    return typeof value === 'string' ? value : undefined;
  }

  /** Returns the location at `path` below this one, with the same labels. */
  inner(path: YamlPath): FilePlace {
    if (path.length === 0) return this;
    const { included } = this;
    if (included !== undefined && included.depthOf(path) > this.depthOf(path)) return included.inner(path);
    return new FilePlace(this.file, this.document, this.notices, [...this.path, ...path], this.names);
  }

  /** Returns the top of another file, with the same labels. */
  inFile(file: string, document: YamlDocument): FilePlace {
    return new FilePlace(file, document, this.notices, [], this.names);
  }

  /** Returns the same location, below which a key that it lacks is looked up in the included file. */
  including(included: FilePlace): FilePlace {
    return new FilePlace(this.file, this.document, this.notices, this.path, this.names, included);
  }

  /** Returns the location of a mapping that has this document as the value of its only key. */
  asValueOf(key: string): FilePlace {
    const { value, lineAt } = this.document;
    return this.inFile(this.file, { value: { [key]: value }, lineAt: (path) => lineAt(path.slice(1)) });
  }

  /** Returns the folder to which a path at this location is relative. For standard input, it is the current one. */
  directory(): string {
    return dirname(this.file);
  }

  /** Returns the location of `path` in the nearest enclosing mapping that has it, with the same labels. */
  outer(path: YamlPath): FilePlace | undefined {
    for (let depth = this.path.length - 1; depth >= 0; depth -= 1) {
      const whole = [...this.path.slice(0, depth), ...path];
      if (this.valueAt(whole) === undefined) continue;
      return new FilePlace(this.file, this.document, this.notices, whole, this.names);
    }
    return undefined;
  }

  /** Returns the same location with an additional label. */
  called(name: string): FilePlace {
    return new FilePlace(this.file, this.document, this.notices, this.path, [...this.names, name], this.included);
  }

  /**
   * Records a notice about this location, which is printed on stderr and doesn't stop the submission. `text` continues
   * a sentence that starts with the location, such as `has retry: 2, which …`.
   */
  notice(text: string): void {
    this.notices.add(this, text);
  }

  /** Like {@link notice}, for a mistake that makes the file invalid unless the author ignores this line. */
  refuse(text: string): void {
    this.notices.addError(this, text);
  }

  /** Whether this mapping or an enclosing one has `key`, with `item` as its value or in its list. */
  isListedIn(key: string, item: string): boolean {
    const enclosing = [this.path, ...this.path.map((_, depth) => this.path.slice(0, depth))];
    return enclosing.some((path) => [this.valueAt([...path, key])].flat().includes(item));
  }

  /** Whether the author has turned off the notices about this line. */
  ignoresNotices(): boolean {
    return this.notices.ignores(this);
  }

  /** Returns the line number, from 1. It is looked up only on demand, because most locations are never printed. */
  line(): number {
    return this.document.lineAt(this.path);
  }

  toString(): string {
    return [this.position(), ...this.names].join(': ');
  }

  /** Formats only the file and the line: `jobs.yaml:7`. */
  position(): string {
    return `${this.file}:${this.line()}`;
  }

  /** Counts the leading keys of `path` that this file has below this location. */
  private depthOf(path: YamlPath): number {
    const missing = path.findIndex(
      (_, index) => this.valueAt([...this.path, ...path.slice(0, index + 1)]) === undefined,
    );
    return missing === -1 ? path.length : missing;
  }

  private valueAt(path: YamlPath): unknown {
    let { value } = this.document;
    for (const key of path) {
      if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
      value = (value as Readonly<Record<string | number, unknown>>)[key];
    }
    return value;
  }
}
