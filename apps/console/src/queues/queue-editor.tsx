import { path } from '../api/paths.js';
import { saveDefinition } from '../api/save.js';
import type { Queue } from '../api/types.js';
import { Dialog } from '../components/dialog.js';
import { Field, Select, useFields } from '../components/fields.js';
import { ConcurrencyFields, TotalAndKeyRateFields } from '../limits/limit-fields.js';
import { editedLimits, limitsForm, numberField } from '../limits/limit-form.js';
import { POLICIES } from '../placement/policies.js';
import { navigate } from '../shell/router.js';
import { exactly, parseDuration } from '../text/durations.js';

/**
 * A dialog that edits a queue, or creates one if `queue` is absent. Settings that the form doesn't show are preserved.
 */
export function QueueEditor({ queue }: { queue?: Queue }) {
  const before = queue?.settings;
  const retention = (keptMs: string | undefined) => (keptMs === undefined ? '' : exactly(keptMs));
  const [form, bind] = useFields({
    name: queue?.queue ?? '',
    placement: before?.placement ?? '',
    ...limitsForm(before),
    weight: numberField(before?.weight),
    keyOrder: before?.fair ? 'turns' : 'age',
    maxUnfinished: numberField(before?.maxUnfinished),
    maxPriority: String(before?.maxPriority ?? ''),
    keepSucceeded: retention(before?.keepSucceededMs),
    keepFailed: retention(before?.keepFailedMs),
  });
  const save = async () => {
    const placement = form.placement || undefined;
    const settings = {
      ...before,
      ...editedLimits(before, form),
      weight: form.weight === '' ? undefined : Number(form.weight),
      fair: form.keyOrder === 'turns',
      maxUnfinished: Number(form.maxUnfinished),
      maxPriority: form.maxPriority === '' ? undefined : Number(form.maxPriority),
      keepSucceededMs: parseDuration(form.keepSucceeded, 'Keep succeeded'),
      keepFailedMs: parseDuration(form.keepFailed, 'Keep failed'),
      // Placement options belong to one policy, so clear them when the policy changes.
      ...(placement !== before?.placement && { placement, placementOptions: undefined }),
    };
    await saveDefinition({ kind: 'queue', name: form.name, revision: queue?.revision }, { settings });
    navigate(path`/queues/${form.name}`);
    return `${form.name} is saved.`;
  };
  return (
    <Dialog title={queue ? `Edit ${queue.queue}` : 'New queue'} confirm="Save" run={save}>
      {!queue && <Field label="Name" required {...bind('name')} />}
      <div class="fields">
        <ConcurrencyFields bind={bind} />
        <Select label="Placement" options={{ '': 'Default', ...POLICIES }} {...bind('placement')} />
        <TotalAndKeyRateFields bind={bind} />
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
