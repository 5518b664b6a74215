// Preloaded into a process: adds the milliseconds in SYNOD_TEST_CLOCK_OFFSET_MS to its wall clock, which keeps running.
// gRPC's deadlines mix `Date.now()` with `new Date()`, so both are shifted.
const TrueDate = Date;
const now = () => TrueDate.now() + Number(process.env.SYNOD_TEST_CLOCK_OFFSET_MS ?? 0);

globalThis.Date = new Proxy(TrueDate, {
  construct: (target, args, newTarget) => Reflect.construct(target, args.length === 0 ? [now()] : args, newTarget),
  get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
});
