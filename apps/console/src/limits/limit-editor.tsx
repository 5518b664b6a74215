import { path } from '../api/paths.js';
import { saveDefinition } from '../api/save.js';
import type { Limit } from '../api/types.js';
import { Dialog } from '../components/dialog.js';
import { Field, useFields } from '../components/fields.js';
import { navigate } from '../shell/router.js';
import { ConcurrencyFields, TotalAndKeyRateFields } from './limit-fields.js';
import { editedLimits, limitsForm } from './limit-form.js';

/** A dialog that edits a named limit, or creates one if `limit` is absent. */
export function LimitEditor({ limit }: { limit?: Limit }) {
  const before = limit?.settings;
  const [form, bind] = useFields({
    name: limit?.name ?? '',
    queues: before?.queues.join(', ') ?? '',
    ...limitsForm(before),
  });
  const save = async () => {
    const queues = form.queues.split(/[\s,]+/).filter(Boolean);
    const settings = { queues, ...editedLimits(before, form) };
    await saveDefinition({ kind: 'limit', name: form.name, revision: limit?.revision }, { settings });
    navigate(path`/limits/${form.name}`);
    return `${form.name} is saved.`;
  };
  return (
    <Dialog title={limit ? `Edit ${limit.name}` : 'New limit'} confirm="Save" run={save}>
      {!limit && <Field label="Name" required {...bind('name')} />}
      <Field
        label="Queues"
        required
        placeholder="mail, webhooks"
        hint="The limits below count the jobs of these queues together."
        {...bind('queues')}
      />
      <div class="fields">
        <ConcurrencyFields bind={bind} />
      </div>
      <div class="fields">
        <TotalAndKeyRateFields bind={bind} />
      </div>
    </Dialog>
  );
}
