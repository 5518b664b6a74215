import type { YamlDocument, YamlPath } from '@synod/config';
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
}
