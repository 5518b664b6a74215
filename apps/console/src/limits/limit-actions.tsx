import { limitFile } from '@synod/job-file/browser';
import { path, withQuery } from '../api/paths.js';
import { change } from '../api/requests.js';
import { may } from '../api/session.js';
import type { Limit } from '../api/types.js';
import { Dialog, DialogButton } from '../components/dialog.js';
import { JobFileButton } from '../components/job-file-button.js';
import { navigate } from '../shell/router.js';
import { counted } from '../text/format.js';
import { LimitEditor } from './limit-editor.js';
import { PauseOrResume } from './pause-buttons.js';
import { isPaused } from './pause.js';
import { scopeOfLimit } from './scope.js';

export function LimitActions({ limit }: { limit: Limit }) {
  return (
    <>
      <PauseOrResume scope={scopeOfLimit(limit)} pause={limit} />
      {may('setLimit') && <DialogButton dialog={<LimitEditor limit={limit} />}>Edit</DialogButton>}
      <JobFileButton name={limit.name} write={() => limitFile(limit)} />
      {may('deleteLimit') && (
        <DialogButton class="bad" dialog={<DeleteDialog limit={limit} />}>
          Delete
        </DialogButton>
      )}
    </>
  );
}

function DeleteDialog({ limit }: { limit: Limit }) {
  const { name, revision, configuredKeys } = limit;
  const run = async () => {
    // Without `force`, the coordinator refuses to delete key settings that this dialog didn't warn about.
    const force = configuredKeys > 0;
    await change('DELETE', withQuery(path`/v1/limits/${name}`, { ifRevision: revision, force }));
    navigate('/limits');
    return `${name} is deleted.`;
  };
  return (
    <Dialog title={`Delete ${name}`} confirm="Delete it" isDangerous run={run}>
      <p>Its queues keep their jobs and their own limits. Jobs that only this limit holds back start.</p>
      {isPaused(limit) && <p class="note warn">This ends its pause.</p>}
      {configuredKeys > 0 && (
        <p class="note warn">This also deletes the pauses and own limits of {counted(configuredKeys, 'key')}.</p>
      )}
    </Dialog>
  );
}
