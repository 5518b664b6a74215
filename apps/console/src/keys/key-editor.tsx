import { change } from '../api/requests.js';
import type { QueueKey } from '../api/types.js';
import { Dialog } from '../components/dialog.js';
import { Field, useFields } from '../components/fields.js';
import { RateFields } from '../limits/limit-fields.js';
import { editedRate, numberField, rateForm } from '../limits/limit-form.js';
import { apiPathOf, type Scope } from '../limits/scope.js';

const PLACEHOLDER = 'as for other keys';

/** A dialog that edits the own limits of one key of a queue or a named limit. */
export function KeyEditor({ scope, entry: { limitKey, limits: before, revision } }: { scope: Scope; entry: QueueKey }) {
  const [form, bind] = useFields({ maxRunning: numberField(before?.maxRunning), ...rateForm(before?.rate) });
  const save = async () => {
    const limits = {
      maxRunning: form.maxRunning === '' ? undefined : Number(form.maxRunning),
      rate: editedRate(before?.rate, form, 'In'),
    };
    await change('PUT', `${apiPathOf(scope)}/key`, { limitKey, limits, ifRevision: revision });
  };
  return (
    <Dialog title={`Edit the key “${limitKey}” in the ${scope.kind} ${scope.name}`} confirm="Save" run={save}>
      <p>These limits replace those for each key. Empty a field to remove its limit.</p>
      <Field label="Jobs at once" type="number" placeholder={PLACEHOLDER} {...bind('maxRunning')} />
      <div class="fields">
        <RateFields bind={bind} placeholder={PLACEHOLDER} />
      </div>
    </Dialog>
  );
}
