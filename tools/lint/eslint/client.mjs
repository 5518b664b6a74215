// Lists for the `no-restricted-*` rules that keep the client library's safeguards and its test client apart from the rest.

const ONLY_IN_SAFEGUARDS = 'Only worker/safeguards/ may watch or patch the runtime: make this a safeguard with a rule.';

const INTERNAL_MODULES = [
  'diagnostics_channel',
  'domain',
  'inspector',
  'inspector/promises',
  'module',
  'trace_events',
  'v8',
  'vm',
];

/** For each restricted module, the exports that code outside the safeguards may still import. */
const HARMLESS_EXPORTS = {
  async_hooks: ['AsyncLocalStorage', 'AsyncResource'],
  process: [],
  worker_threads: ['isMainThread'],
};

/** Bans the modules that expose the runtime's internals, with and without the prefix `node:`. */
export const RUNTIME_IMPORTS = ['node:', ''].flatMap((prefix) => [
  ...INTERNAL_MODULES.map((name) => ({ name: prefix + name, message: ONLY_IN_SAFEGUARDS })),
  ...Object.entries(HARMLESS_EXPORTS).map(([name, allowImportNames]) => ({
    name: prefix + name,
    allowImportNames,
    message: ONLY_IN_SAFEGUARDS,
  })),
]);

export const SAFEGUARD_IMPORTS = {
  regex: '(^|/)safeguards/',
  message: 'Only the files that assemble a worker import safeguards. Announce an event of core/safeguard.ts instead.',
};

export const TEST_CLIENT_IMPORTS = {
  regex: '(^|/)testing(/|\\.js$|$)',
  message: "Only the entry point `testing` loads the coordinator's code that the test client needs (ADR 0093).",
};

/** Matches the names of global objects and of classes. */
const GLOBAL = '/^(process|globalThis|global|console|[A-Z][a-z]\\w*|JSON)$/';
const PATCHING_CALL =
  'CallExpression[callee.object.name=/^(Object|Reflect)$/][callee.property.name=/^(assign|set|definePropert(y|ies)|deleteProperty)$/]';

/** Bans listeners on the process, patches of globals and prototypes, and ways to observe stacks and garbage. */
export const RUNTIME_SYNTAX = [
  'MemberExpression[object.name="process"][property.name=/^(on|once|emit|(add|prepend|prependOnce)Listener|binding|getBuiltinModule|setUncaughtExceptionCaptureCallback|_.*)$/]',
  `AssignmentExpression > MemberExpression.left[object.name=${GLOBAL}]`,
  `AssignmentExpression > MemberExpression.left[object.object.name=${GLOBAL}]`,
  'AssignmentExpression > MemberExpression.left[object.property.name="prototype"]',
  `${PATCHING_CALL}[arguments.0.name=${GLOBAL}]`,
  `${PATCHING_CALL}[arguments.0.property.name="prototype"]`,
  'MemberExpression[property.name=/^(hasInstance|setPrototypeOf|__proto__|getOwnPropertySymbols|prepareStackTrace|gc)$/]',
  'NewExpression[callee.name=/^(WeakRef|FinalizationRegistry)$/]',
  'CallExpression[callee.name=/^(gc|require)$/]',
  'ImportExpression:not([source.value=/^@synod/])',
].map((selector) => ({ selector, message: ONLY_IN_SAFEGUARDS }));
