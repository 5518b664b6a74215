// Flags of V8 for programs that only check: its optimiser takes a sixth of their processor time. Later Nodes have other flags.
const onNode20 = (...flags) => (process.versions.node.startsWith('20.') ? flags : []);

/** For simulations, which run the same code for a minute: the optimiser makes smaller pieces. */
export const INLINE_LESS = onNode20('--max-inlined-bytecode-size-cumulative=200');

/** For jest, eslint and mutants, which run much code for a short time each: the optimiser also begins later. */
export const OPTIMISE_LESS = onNode20(...INLINE_LESS, '--interrupt-budget=500000', '--no-allocation-site-pretenuring');
