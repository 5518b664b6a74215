// Lists for the `no-restricted-*` rules: style bans for all code, and the bans that keep core projects pure.
import { builtinModules } from 'node:module';

/**
 * Bans `export *` in all code. Every `no-restricted-syntax` list must include this entry, because ESLint replaces an
 * earlier list with a later one instead of merging them.
 */
export const NO_EXPORT_STAR = {
  selector: 'ExportAllDeclaration',
  message: 'No `export *`: name what is exported.',
};
export const NO_DEFAULT_EXPORT = [
  {
    selector: 'ExportDefaultDeclaration',
    message: 'No default exports: a named export has the same name wherever it is used.',
  },
  {
    selector: 'ExportSpecifier[exported.name="default"]',
    message: 'No default exports: a named export has the same name wherever it is used.',
  },
];

const PAIRED_ASSIGNMENT = 'Write one assignment for each variable.';

/**
 * Bans needless spreads of literals and paired assignments such as `[a, b] = [x, y]`, which only squeeze code onto
 * fewer lines. Conditional spreads and swaps are allowed.
 */
export const NO_SQUEEZED_CODE = [
  {
    selector: 'ObjectExpression > SpreadElement > ObjectExpression',
    message: 'Write these properties directly: a spread hides them from the check for excess properties.',
  },
  {
    selector: 'SpreadElement > ArrayExpression, SpreadElement > TSAsExpression > ArrayExpression',
    message: 'Write these elements directly, without a spread.',
  },
  {
    selector: 'VariableDeclarator[id.type="ArrayPattern"] > ArrayExpression.init:not(:has(> SpreadElement))',
    message: PAIRED_ASSIGNMENT,
  },
  {
    selector:
      'AssignmentExpression[right.type="ArrayExpression"] > ArrayPattern.left:not(:has(> MemberExpression[computed=true]))',
    message: PAIRED_ASSIGNMENT,
  },
];

/** Bans the APIs that turn a string into HTML, to prevent script injection in the console. */
export const NO_MARKUP_FROM_TEXT = {
  selector:
    ':matches(Identifier, JSXIdentifier)[name=/[a-z]HTML(Unsafe)?$|^(srcdoc|DOMParser|createContextualFragment)$/]',
  message: 'Names, output and errors come from users: never turn a string into HTML.',
};

const pure = (what) => `Core is a pure, synchronous function of state and input: no ${what}.`;

/** Bans asynchronous and locale-dependent syntax in core projects, whose code must be deterministic. */
export const CORE_SYNTAX = [
  { selector: 'AwaitExpression', message: pure('await') },
  { selector: 'ForOfStatement[await=true]', message: pure('await') },
  { selector: ':function[async=true]', message: pure('async function') },
  { selector: 'ImportExpression', message: pure('dynamic import') },
  { selector: 'MetaProperty[meta.name="import"]', message: pure('import.meta') },
  {
    selector: 'MemberExpression[property.name=/^(toLocale[A-Z]\\w*|localeCompare)$/]',
    message: pure('locale; compare by code units'),
  },
];

const UNSAFE_MATH = [
  'acos',
  'acosh',
  'asin',
  'asinh',
  'atan',
  'atan2',
  'atanh',
  'cbrt',
  'cos',
  'cosh',
  'exp',
  'expm1',
  'hypot',
  'log',
  'log10',
  'log1p',
  'log2',
  'pow',
  'sin',
  'sinh',
  'sqrt',
  'tan',
  'tanh',
];

export const CORE_PROPERTIES = [
  { object: 'Math', property: 'random', message: pure('Math.random; randomness is an input') },
  { object: 'Date', property: 'now', message: pure('Date.now; time is an input') },
  ...UNSAFE_MATH.map((property) => ({
    object: 'Math',
    property,
    message: pure(`Math.${property}; replicated code uses integers only`),
  })),
];

export const CORE_GLOBALS = [
  'Date',
  'Intl',
  'performance',
  'Temporal',
  'setTimeout',
  'setInterval',
  'setImmediate',
  'clearTimeout',
  'clearInterval',
  'clearImmediate',
  'queueMicrotask',
  'Promise',
  'Atomics',
  'SharedArrayBuffer',
  'WeakRef',
  'FinalizationRegistry',
  'process',
  'console',
  'crypto',
  'fetch',
  'Buffer',
  'require',
  'global',
  'globalThis',
  'eval',
  'Function',
].map((name) => ({ name, message: pure(name) }));

/**
 * Bans imports of npm packages and Node modules in core projects. This rule is needed in addition to nx's module
 * boundary rule, because that rule ignores Node's built-in modules.
 */
export const CORE_IMPORTS = {
  paths: builtinModules.map((name) => ({ name, message: pure(`Node module (${name})`) })),
  patterns: [
    { regex: '^node:', message: pure('Node module') },
    { regex: '^(?!node:|\\.{1,2}/|@synod/)', message: pure('npm package') },
  ],
};
