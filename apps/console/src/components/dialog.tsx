import { signal } from '@preact/signals';
import type { ComponentChildren as Children, VNode } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { messageOf } from '../api/problem.js';
import { useWork, type Work } from './action.js';
import { Field, Form } from './fields.js';
import { Failure } from './layout.js';
import { Outage } from './outage.js';
import { showToast } from './toast.js';

const open = signal<VNode | null>(null);

export function OpenDialog() {
  return open.value;
}

export function openDialog(dialog: VNode): void {
  open.value = dialog;
}

export function closeDialog(): void {
  open.value = null;
}

/**
 * A button that opens a dialog. The dialog keeps the props that it had at the click, even if the page reloads its data
 * afterwards. So an edit is sent with the revision that the user saw, and the server can detect a conflicting change.
 */
export function DialogButton({ dialog, ...others }: { dialog: VNode; class?: string; children: Children }) {
  return <button {...others} type="button" aria-haspopup="dialog" onClick={() => openDialog(dialog)} />;
}

interface Props {
  readonly title: string;
  /** The label of the button that calls `run`. Without a label the dialog has no such button. */
  readonly confirm?: string | undefined;
  readonly run?: Work;
  readonly isDangerous?: boolean;
  readonly children: Children;
}

/** A modal dialog that closes when `run` succeeds and shows the error when it fails. */
export function Dialog({ title, confirm, run, isDangerous, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  const close = () => {
    if (dialog.current === null) return;
    // The native close() returns the focus to the element that opened the dialog.
    dialog.current.close();
    closeDialog();
  };
  const { start, isBusy, error } = useWork(async () => {
    const outcome = await run?.().catch((thrown: unknown) => {
      if (dialog.current === null) showToast(messageOf(thrown), 'bad');
      throw thrown;
    });
    close();
    return outcome;
  });
  return (
    <dialog ref={dialog} aria-labelledby="dialog-title" onCancel={close} onClose={close}>
      <Form class="stack" submit={() => confirm !== undefined && start()}>
        <h2 id="dialog-title">{title}</h2>
        {children}
        <div class="stack dialog-end">
          <Outage />
          <Failure text={error} />
          <div class="row">
            <button type="button" onClick={close}>
              Close
            </button>
            {confirm !== undefined && (
              <button class={isDangerous ? 'primary bad' : 'primary'} aria-disabled={isBusy}>
                {confirm}
              </button>
            )}
          </div>
        </div>
      </Form>
    </dialog>
  );
}

export function ReasonDialog({
  run,
  children,
  ...others
}: Omit<Props, 'run'> & { run: (reason: string) => Promise<unknown> }) {
  const [reason, setReason] = useState('');
  return (
    <Dialog {...others} run={() => run(reason)}>
      <p>{children}</p>
      <Field label="Reason" hint="For whoever looks next. May be empty." value={reason} set={setReason} />
    </Dialog>
  );
}
