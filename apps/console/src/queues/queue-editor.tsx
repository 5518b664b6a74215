import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import type { Queue } from '../api/types.js';
import { Dialog } from '../components/dialog.js';
import { Field, Select, useFields } from '../components/fields.js';
import { POLICIES } from '../placement/policies.js';
import { navigate } from '../shell/router.js';
import { durationField, exactly, parseDuration } from '../text/durations.js';

type Rate = NonNullable<Queue['settings']>['rate'];

/** Returns the rate that the form describes. A fixed window stays unless the form gives a burst, which excludes it. */
function editedRate(before: Rate, tokens: string, readPeriodMs: () => number | undefined, burst: string) {
  if (tokens === '') return undefined;
  const fixedWindow = before?.fixedWindow && burst === '';
  return { tokens: Number(tokens), perMs: readPeriodMs(), burst: Number(burst), ...(fixedWindow && { fixedWindow }) };
}

/**
 * A dialog that edits a queue, or creates one if `queue` is absent. Settings that the form doesn't show are preserved.
 */
export function QueueEditor({ queue }: { queue?: Queue }) {
  const before = queue?.settings;
  const rate = before?.rate;
  const keyRate = before?.ratePerKey;
  const text = (value: number | undefined) => (value ? String(value) : '');
  const retention = (keptMs: string | undefined) => (keptMs === undefined ? '' : exactly(keptMs));
  const [form, bind] = useFields({
    name: queue?.queue ?? '',
    placement: before?.placement ?? '',
    maxRunning: text(before?.maxRunning),
    perKey: text(before?.maxRunningPerKey),
    tokens: text(rate?.tokens),
    per: durationField(rate?.perMs) || '1m',
    burst: rate?.burst === rate?.tokens ? '' : text(rate?.burst),
    keyTokens: text(keyRate?.tokens),
    keyPer: durationField(keyRate?.perMs) || '1m',
    keyBurst: keyRate?.burst === keyRate?.tokens ? '' : text(keyRate?.burst),
    weight: text(before?.weight),
    keyOrder: before?.fair ? 'turns' : 'age',
    maxUnfinished: text(before?.maxUnfinished),
    maxPriority: String(before?.maxPriority ?? ''),
    keepSucceeded: retention(before?.keepSucceededMs),
    keepFailed: retention(before?.keepFailedMs),
  });
  const save = async () => {
    const placement = form.placement || undefined;
    const settings = {
      ...before,
      maxRunning: Number(form.maxRunning),
      maxRunningPerKey: Number(form.perKey),
      rate: editedRate(rate, form.tokens, () => parseDuration(form.per, 'In'), form.burst),
      ratePerKey: editedRate(keyRate, form.keyTokens, () => parseDuration(form.keyPer, 'Period by key'), form.keyBurst),
      weight: form.weight === '' ? undefined : Number(form.weight),
      fair: form.keyOrder === 'turns',
      maxUnfinished: Number(form.maxUnfinished),
      maxPriority: form.maxPriority === '' ? undefined : Number(form.maxPriority),
      keepSucceededMs: parseDuration(form.keepSucceeded, 'Keep succeeded'),
      keepFailedMs: parseDuration(form.keepFailed, 'Keep failed'),
      // Placement options belong to one policy, so clear them when the policy changes.
      ...(placement !== before?.placement && { placement, placementOptions: undefined }),
    };
    await change('PUT', path`/v1/queues/${form.name}`, { settings, ifRevision: queue?.revision ?? 0 });
    navigate(path`/queues/${form.name}`);
    return `${form.name} is saved.`;
  };
  return (
    <Dialog title={queue ? `Edit ${queue.queue}` : 'New queue'} confirm="Save" run={save}>
      {!queue && <Field label="Name" required {...bind('name')} />}
      <div class="fields">
        <Field label="Jobs at once" type="number" placeholder="no limit" {...bind('maxRunning')} />
        <Field label="Jobs at once by key" type="number" placeholder="no limit" {...bind('perKey')} />
        <Select label="Placement" options={{ '': 'Default', ...POLICIES }} {...bind('placement')} />
        <Field label="Starts" type="number" placeholder="no limit" {...bind('tokens')} />
        <Field label="In" hint="Such as 1s or 1h." {...bind('per')} />
        <Field label="Burst" type="number" placeholder="as many as starts" {...bind('burst')} />
        <Field label="Starts by key" type="number" placeholder="no limit" {...bind('keyTokens')} />
        <Field label="Period by key" {...bind('keyPer')} />
        <Field label="Burst by key" type="number" placeholder="as many as starts" {...bind('keyBurst')} />
        <Field label="Weight" type="number" placeholder="none" {...bind('weight')} />
        <Select
          label="Order of keys"
          options={{ age: 'Oldest job first', turns: 'Take turns' }}
          {...bind('keyOrder')}
        />
        <Field label="Priority cap" type="number" placeholder="no limit" {...bind('maxPriority')} />
        <Field label="Unfinished jobs" type="number" placeholder="no limit" {...bind('maxUnfinished')} />
        <Field label="Keep succeeded" hint="Such as 1h. Older jobs are deleted." {...bind('keepSucceeded')} />
        <Field label="Keep failed" hint="Also expired and cancelled jobs." {...bind('keepFailed')} />
      </div>
    </Dialog>
  );
}
