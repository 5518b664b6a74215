import { withBase } from '../api/public-url.js';
import { may } from '../api/session.js';

export function SubmitLink() {
  if (!may('submitJobs')) return null;
  return (
    <a class="button primary" href={withBase('/submit')}>
      Submit a job file
    </a>
  );
}
