import { queueFile } from '@synod/job-file/browser';
import { path } from '../api/paths.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Queue } from '../api/types.js';
import { BulkDialog } from '../jobs/bulk-dialog.js';
import { filterOf } from '../jobs/job-filter.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { JobFileButton } from '../components/job-file-button.js';
import { useHasConfiguredKeys } from '../keys/use-keys.js';
import { PauseOrResume } from '../limits/pause-buttons.js';
import { scopeOfQueue } from '../limits/scope.js';
import { QueueEditor } from './queue-editor.js';

export function QueueActions({ queue }: { queue: Queue }) {
  const { queue: name, revision, deadLetters } = queue;
  const hasConfiguredKeys = useHasConfiguredKeys(scopeOfQueue(queue));
  const reset = () => change('DELETE', path`/v1/queues/${name}?ifRevision=${revision}`);
  const resetDialog = (
    <Dialog title={`Reset ${name}`} confirm="Reset it" isDangerous run={reset}>
      <p>Its own limits and any pause are taken off, so its ready jobs may start.</p>
      {queue.limits.length > 0 && <p>Its named limits still apply.</p>}
    </Dialog>
  );
  const retryDialog = <BulkDialog verb="Retry" filter={filterOf(new URLSearchParams({ queue: name }))} ids={[]} />;
  return (
    <>
      <PauseOrResume scope={scopeOfQueue(queue)} pause={queue} />
      {deadLetters > 0 && may('retryJobs', name) && <DialogButton dialog={retryDialog}>Retry failed jobs</DialogButton>}
      {may('setQueue', name) && <DialogButton dialog={<QueueEditor queue={queue} />}>Edit</DialogButton>}
      <JobFileButton name={name} write={() => queueFile(queue)} />
      {revision !== '0' && hasConfiguredKeys === false && may('resetQueue', name) && (
        <DialogButton class="bad" dialog={resetDialog}>
          Reset
        </DialogButton>
      )}
    </>
  );
}
