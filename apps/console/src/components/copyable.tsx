import { useRef } from 'preact/hooks';
import { Icon } from './icon.js';
import { showToast } from './toast.js';

/** Shows an id or a command with a button that copies it. */
export function Copyable({ text }: { text: string }) {
  const code = useRef<HTMLElement>(null);
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(text);
      showToast(`Copied ${text}`);
    } catch {
      // Browsers withhold the Clipboard API from pages that another host serves over plain HTTP.
      if (code.current) getSelection()?.selectAllChildren(code.current);
      showToast(document.execCommand('copy') ? `Copied ${text}` : 'The text is selected. Press Ctrl+C to copy it.');
    }
  };
  return (
    <span class="copyable">
      <code ref={code}>{text}</code>
      <button type="button" aria-label={`Copy ${text}`} title="Copy" onClick={() => void copy()}>
        <Icon name="copy" />
      </button>
    </span>
  );
}
