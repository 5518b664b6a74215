import { Dialog, DialogButton } from './dialog.js';

interface Props {
  readonly name: string;
  readonly write: () => string;
}

export function JobFileButton(props: Props) {
  return <DialogButton dialog={<JobFile {...props} />}>Job file</DialogButton>;
}

function JobFile({ name, write }: Props) {
  const text = write();
  return (
    <Dialog title={`${name} as a job file`}>
      <pre class="code" tabIndex={0}>
        {text}
      </pre>
      {text.includes('[synod:secret]') && (
        <p class="note warn">Secrets are masked. A schedule that has them keeps them; anywhere else, fill them in.</p>
      )}
      <p>
        <a download={`${name}.yaml`} href={`data:application/yaml,${encodeURIComponent(text)}`}>
          Download it
        </a>
        , and give it to <code>synod submit</code>.
      </p>
    </Dialog>
  );
}
