import { isAlias, isCollection, isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments } from 'yaml';
import type { Alias, Document, Node, Pair, YAMLMap, YAMLSeq } from 'yaml';
import { UsageError } from './usage-error.js';
import {
  ALIAS,
  commentOfWholeJson,
  faultOf,
  JSON_COMMENT,
  jsonCommentIn,
  TOO_DEEP,
  UNKNOWN_TAG,
} from './yaml-faults.js';
import type { YamlFault } from './yaml-faults.js';

/**
 * An unquoted number or boolean. `text` keeps the original spelling (`1.10`, `01069`, `12e4567`) for fields that expect
 * a string.
 */
export class Literal {
  constructor(
    readonly text: string,
    readonly value: unknown,
  ) {}
}

/** The path to a value in a document: mapping keys and list indexes, outermost first. */
export type YamlPath = readonly (string | number)[];

/** One parsed YAML document. JSON is parsed as YAML too. */
export interface YamlDocument {
  /**
   * The document's content. It consists of strings, {@link Literal}s, null, arrays and objects. If the `binary` tag is
   * enabled, it may also contain byte arrays.
   */
  readonly value: unknown;
  /**
   * Returns the line number, starting at 1, of the value at a path. If the path doesn't exist, uses its nearest
   * ancestor.
   */
  readonly lineAt: (path: YamlPath) => number;
}

/**
 * The most values that a document's aliases may expand to in total. The limit is high because some files repeat one job
 * thousands of times.
 */
const MAX_ALIASED = 10_000_000;

/**
 * Parses all documents in a text. Keys are kept as the strings that were typed. With the tag `binary`, a `!!binary`
 * value becomes a Uint8Array. @throws UsageError `configInvalid`, with the line number and advice
 */
export function readYaml(text: string, name: string, tags: 'binary'[] = []): readonly YamlDocument[] {
  const lines = new LineCounter();
  const lineOf = (offset: number): number => Math.max(1, lines.linePos(offset).line);
  const refuse: Refuse = ({ offset, advice }) =>
    new UsageError(
      { code: 'configInvalid', option: name, line: lineOf(offset) },
      `${name}:${lineOf(offset)}: invalid YAML or JSON: ${advice}`,
    );
  let documents: readonly Document.Parsed[];
  try {
    documents = parseDocuments(text, tags, lines);
  } catch (error) {
    // The parser is recursive, and doesn't catch every stack overflow itself.
    throw error instanceof RangeError ? refuse({ offset: lines.lineStarts.at(-1) ?? 0, advice: TOO_DEEP }) : error;
  }
  // The YAML parser would often read a comment as part of the next key or value.
  const comment = commentOfWholeJson(text) ?? (/\.json$/i.test(name) ? jsonCommentIn(text) : undefined);
  if (comment !== undefined) throw refuse(comment);
  return documents.map((document) => {
    const [broken = document.warnings[0]] = document.errors;
    if (broken !== undefined) throw refuse(faultOf(text, broken));
    return {
      value: new ValueReader(text, refuse).readDocument(document),
      lineAt: (path) => lineOf(offsetAt(document, path)),
    };
  });
}

function parseDocuments(text: string, tags: 'binary'[], lines: LineCounter): readonly Document.Parsed[] {
  const parsed = parseAllDocuments(text, {
    stringKeys: true,
    // The library would compare each key with all earlier ones, so ValueReader finds the duplicates.
    uniqueKeys: false,
    customTags: tags,
    resolveKnownTags: false,
    prettyErrors: false,
    logLevel: 'error',
    lineCounter: lines,
  });
  // If the text has no YAML document, the parser may return a special object instead of an array. Treat that as no
  // documents.
  return Array.isArray(parsed) ? parsed : [];
}

type Refuse = (fault: YamlFault) => UsageError;

/** A parsed value, and the number of values that it contains once its aliases are expanded. */
interface Sized {
  readonly value: unknown;
  readonly size: number;
}

/**
 * Converts a YAML document's nodes to plain values. The YAML library's own conversion isn't used, because its time is
 * quadratic in the number of aliases.
 */
class ValueReader {
  private readonly anchored = new Map<string, Sized>();
  /** The offsets of the anchors that look like the start of a value, by name, until an alias uses them. */
  private readonly doubtfulAnchors = new Map<string, number>();
  private aliasedValues = 0;

  constructor(
    private readonly text: string,
    private readonly refuse: Refuse,
  ) {}

  readDocument({ contents }: Document.Parsed): unknown {
    const { value } = this.read(contents);
    const [offset] = this.doubtfulAnchors.values();
    if (offset !== undefined) throw this.refuse({ offset, advice: ALIAS });
    return value;
  }

  private read(node: unknown): Sized {
    if (isAlias(node)) return this.aliased(node);
    // YAML drops a lone !, which would reverse the meaning of a command such as `! grep -q error log`.
    if (isNode(node) && this.hasLoneTag(node)) throw this.refuse({ offset: offsetOf(node), advice: UNKNOWN_TAG });
    const comment = commentInBrackets(node);
    if (comment !== undefined) throw this.refuse({ offset: offsetOf(comment), advice: JSON_COMMENT });
    const sized = isMap(node) ? this.mapping(node) : isSeq(node) ? this.list(node) : { value: scalarOf(node), size: 1 };
    if (isNode(node) && node.anchor !== undefined) {
      this.anchored.set(node.anchor, sized);
      if (isDoubtfulAnchor(node.anchor, node)) this.doubtfulAnchors.set(node.anchor, offsetOf(node));
    }
    return sized;
  }

  private hasLoneTag(node: Node): boolean {
    if (node.tag === undefined || !isCollection(node)) return node.tag === '!';
    // The parser gives `! [ -f lock ]` the same tag as `!!seq [ -f lock ]`, so only the text tells them apart.
    return /\s/.test(this.text.charAt(this.text.lastIndexOf('!', offsetOf(node) - 1) + 1));
  }

  private aliased(alias: Alias): Sized {
    const sized = this.anchored.get(alias.source);
    const { source } = alias;
    this.doubtfulAnchors.delete(source);
    this.aliasedValues += sized?.size ?? 0;
    if (sized !== undefined && this.aliasedValues <= MAX_ALIASED) return sized;
    const advice =
      sized === undefined
        ? `*${source} refers to an anchor that doesn't exist: define &${source} above it, or put the value in quotes`
        : `its aliases expand to more than ${MAX_ALIASED} values`;
    throw this.refuse({ offset: offsetOf(alias), advice });
  }

  private list({ items }: YAMLSeq): Sized {
    const read = items.map((item) => this.read(item));
    return { value: read.map(({ value }) => value), size: read.reduce((sum, { size }) => sum + size, 1) };
  }

  private mapping({ items }: YAMLMap): Sized {
    const own = new Map<string, unknown>();
    const merged: [string, unknown][] = [];
    let total = 1;
    for (const { key, value: node } of items) {
      const name = isScalar(key) ? String(key.value) : '';
      if (own.has(name)) {
        throw this.refuse({ offset: offsetOf(key), advice: 'this key appears twice: remove one of them' });
      }
      const { value, size } = this.read(node);
      total += size;
      if (isMerge(key)) merged.push(...this.entriesOf(value, node));
      else own.set(name, value);
    }
    // A mapping's own keys override merged keys. Among merged mappings, the first one wins.
    return { value: Object.fromEntries([...merged.reverse(), ...own]), size: total };
  }

  private entriesOf(value: unknown, node: unknown): [string, unknown][] {
    const sources: unknown[] = Array.isArray(value) ? value : [value];
    return sources.flatMap((source) => {
      if (isMapping(source)) return Object.entries(source);
      throw this.refuse({ offset: offsetOf(node), advice: '<< can merge only mappings' });
    });
  }
}

/**
 * Whether an anchor is probably the start of an unquoted value, which YAML would drop. Its name is then no word, as in
 * `&& ls` or `&>log make`, or no value follows it, as in `password: &x7Fq`.
 */
function isDoubtfulAnchor(name: string, node: Node): boolean {
  if (isCollection(node) && node.flow !== true) return false;
  const isEmpty = isScalar(node) && node.value === null && node.source === '';
  return isEmpty || !/^[\p{L}\p{N}_.-]+$/u.test(name);
}

/** Finds an item or a key in brackets that starts with a JavaScript comment, which YAML would read as part of it. */
function commentInBrackets(node: unknown): unknown {
  if (!isCollection(node) || node.flow !== true) return undefined;
  const starts: unknown[] = isMap(node) ? node.items.map(({ key }) => key) : node.items;
  return starts.find((start) => isScalar(start) && start.type === 'PLAIN' && /^\/[/*]\s/.test(start.source ?? ''));
}

function isMapping(value: unknown): value is object {
  return typeof value === 'object' && value !== null && !(value instanceof Literal || value instanceof Uint8Array);
}

function scalarOf(node: unknown): unknown {
  if (!isScalar(node)) return null;
  const { value, source = '' } = node;
  const isPlain = typeof value === 'string' || value === null || value instanceof Uint8Array;
  return isPlain ? value : new Literal(source, value);
}

function isMerge(key: unknown): boolean {
  return isScalar(key) && key.value === '<<' && key.type === 'PLAIN';
}

const pairsOfMappings = new WeakMap<YAMLMap, ReadonlyMap<unknown, Pair>>();

/** Finds the first pair with a key. A mapping is indexed once, because the lines of all its keys may be asked for. */
function pairAt(mapping: YAMLMap, key: string | number): Pair | undefined {
  let pairs = pairsOfMappings.get(mapping);
  if (pairs === undefined) {
    pairs = new Map(
      mapping.items.map((pair) => [isScalar(pair.key) ? pair.key.value : undefined, pair] as const).reverse(),
    );
    pairsOfMappings.set(mapping, pairs);
  }
  return pairs.get(key);
}

function offsetOf(node: unknown): number {
  return isNode(node) ? (node.range?.[0] ?? 0) : 0;
}

/**
 * Returns the character offset in the YAML text of the value at `path`. If the path can't be followed to its end, for
 * example through an alias or a `<<` merge, returns the offset of the last node that was reached.
 */
function offsetAt(document: Document.Parsed, path: YamlPath): number {
  let node: unknown = document.contents;
  let offset = offsetOf(node);
  for (const part of path) {
    const pair = isMap(node) ? pairAt(node, part) : undefined;
    const next: unknown = pair?.key ?? (isSeq(node) && typeof part === 'number' ? node.items[part] : undefined);
    if (!isNode(next)) return offset;
    offset = offsetOf(next);
    node = pair === undefined ? next : pair.value;
  }
  return offset;
}
