// The first command of `npm start`. It is a script of its own because Windows' shell has no `exec`, and would fail on
// the second command with a message that doesn't help.
import { fail } from '../lib/ensure.mjs';

if (process.platform === 'win32') fail('on Windows, Synod needs WSL. Run this command in a WSL terminal.');
