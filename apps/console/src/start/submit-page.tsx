import { useRef, useState } from 'preact/hooks';
import { path } from '../api/paths.js';
import { caller, may } from '../api/session.js';
import { useWork } from '../components/action.js';
import { Form } from '../components/fields.js';
import { Card, Failure, Page } from '../components/layout.js';
import { navigate } from '../shell/router.js';
import { checkFile, type CheckedFile } from './check-file.js';
import { FilePreview } from './file-preview.js';
import { FileProblems, selectLine } from './file-problems.js';
import { ReceiptCard } from './receipt-card.js';
import type { Receipt } from './submit-file.js';

const EXAMPLE = `name: greeting
params:
  who: {default: world, description: Whom to greet}
jobs:
  prepare:
    script: echo "Preparing"
  greet:
    needs: [prepare]
    script: echo "Hello, $SYNOD_PARAM_WHO"
`;

export function SubmitPage() {
  return (
    <Page title="Submit a job file" crumbs={[{ label: 'Jobs', to: '/jobs' }]}>
      {may('submitJobs') ? (
        <Editor />
      ) : (
        caller.value && <p class="note idle">Your token can’t submit jobs. That needs the role submitter or higher.</p>
      )}
    </Page>
  );
}

function Editor() {
  const editor = useRef<HTMLTextAreaElement>(null);
  const [text, setText] = useState('');
  const [checked, setChecked] = useState<CheckedFile>();
  const [receipt, setReceipt] = useState<Receipt>();
  const check = useWork(async () => {
    setChecked(undefined);
    setReceipt(undefined);
    setChecked(await checkFile(text));
  });
  const onSubmitted = (result: Receipt) => {
    const { jobIds, saved, replayed, duplicates } = result;
    const isOneNewJob = jobIds.length === 1 && saved.length === 0 && !replayed && !duplicates;
    if (isOneNewJob) navigate(path`/jobs/${jobIds[0] ?? ''}`);
    else setReceipt(result);
  };
  const outcome = () => {
    if (checked && receipt) return <ReceiptCard receipt={receipt} jobs={checked.jobs} />;
    if (checked?.problems.length) {
      return (
        <FileProblems problems={checked.problems} goTo={(line) => editor.current && selectLine(editor.current, line)} />
      );
    }
    if (checked?.text === text) return <FilePreview file={checked} onSubmitted={onSubmitted} />;
    return (
      <Card title="Preview">
        <Failure text={check.error} />
        <p class="empty">
          {check.isBusy ? 'Checking…' : 'Check the file to see what it would do. Nothing runs until you submit it.'}
        </p>
      </Card>
    );
  };
  return (
    <div class="columns even submit-file">
      <Form class="card stack" submit={check.start}>
        <div class="field">
          <label for="job-file">Job file</label>
          <textarea
            id="job-file"
            ref={editor}
            value={text}
            placeholder="Paste YAML or JSON, as you would give it to synod submit."
            required
            spellcheck={false}
            autocapitalize="off"
            onInput={(event) => setText(event.currentTarget.value)}
          />
        </div>
        <div class="row">
          <button class={checked?.text === text ? undefined : 'primary'} aria-disabled={check.isBusy}>
            Check
          </button>
          {text === '' && (
            <button type="button" onClick={() => setText(EXAMPLE)}>
              Insert an example
            </button>
          )}
        </div>
      </Form>
      <div aria-live="polite">{outcome()}</div>
    </div>
  );
}
