/** Hides the secrets in the folders of a command that was killed. `command-mask.ts` starts it. */

import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { MaskOrder } from './command-mask.ts';
import { Mask } from './mask.ts';
import { maskFolder } from './mask-folder.ts';
import { shortenLogs } from './stored-logs.ts';

const mask = new Mask();
const folders: string[] = [];
for (const order of (await json(process.stdin)) as MaskOrder[]) {
  if ('folder' in order) folders.push(order.folder);
  else mask.addSecret(order.name, order.value);
}
for (const folder of folders) {
  // Masking a long log takes long, and a run that was killed has not shortened its own.
  shortenLogs(join(folder, 'logs'));
  maskFolder(folder, mask);
}
