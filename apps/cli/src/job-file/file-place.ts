import type { YamlDocument, YamlPath } from '@synod/config';

/** A location in a job file, for error messages: `jobs.yaml:7: job 2: exec: env: PORT`. */
export class FilePlace {
  constructor(
    private readonly file: string,
    private readonly document: YamlDocument,
    private readonly path: YamlPath = [],
    private readonly names: readonly string[] = [],
  ) {}

  /**
   * Returns the location of a mapping key or list index. `name` is its label in messages; pass an empty string to add
   * no label.
   */
  at(key: string | number, name = String(key)): FilePlace {
    const inner = new FilePlace(this.file, this.document, [...this.path, key], this.names);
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
    return new FilePlace(this.file, this.document, this.path, [...this.names, name]);
  }

  /** Formats the location. The line number is looked up only here, because most locations are never printed. */
  toString(): string {
    return [`${this.file}:${this.document.lineAt(this.path)}`, ...this.names].join(': ');
  }
}
