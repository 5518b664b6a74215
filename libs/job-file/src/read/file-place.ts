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
  ) {}

  /**
   * Returns the location of a mapping key or list index. `name` is its label in messages; pass an empty string to add
   * no label.
   */
  at(key: string | number, name = String(key)): FilePlace {
    const inner = new FilePlace(this.file, this.document, this.notices, [...this.path, key], this.names);
    return name === '' ? inner : inner.called(name);
  }

  /**
   * Returns the location in the job file of the field that a validation error names, such as `exec.args[2]`. Error
   * messages show `field` as the location's label.
   */
  field(field: string): FilePlace {
    const keys = field.split(/[.[\]]+/).filter((part) => part !== '');
    const place = keys.reduce<FilePlace>((at, key) => at.at(/^\d+$/.test(key) ? Number(key) : key, ''), this);
    return field === '' ? place : place.called(field);
  }

  /** Whether the file has a value at `path` below this location. */
  has(path: YamlPath): boolean {
    return this.valueAt([...this.path, ...path]) !== undefined;
  }

  /** Returns the value at this location as it was typed, if it is a scalar. */
  text(): string | undefined {
    const value = this.valueAt(this.path);
    if (value instanceof Literal) return value.text;
    return typeof value === 'string' ? value : undefined;
  }

  /** Returns the location at `path` below this one, with the same labels. */
  inner(path: YamlPath): FilePlace {
    return new FilePlace(this.file, this.document, this.notices, [...this.path, ...path], this.names);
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
    return new FilePlace(this.file, this.document, this.notices, this.path, [...this.names, name]);
  }

  /**
   * Records a notice about this location, which is printed on stderr and doesn't stop the submission. `text` continues
   * a sentence that starts with the location, such as `has retry: 1, which …`.
   */
  notice(text: string): void {
    this.notices.add(this, text);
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

  private valueAt(path: YamlPath): unknown {
    let { value } = this.document;
    for (const key of path) {
      if (typeof value !== 'object' || value === null || !Object.hasOwn(value, key)) return undefined;
      value = (value as Readonly<Record<string | number, unknown>>)[key];
    }
    return value;
  }
}
