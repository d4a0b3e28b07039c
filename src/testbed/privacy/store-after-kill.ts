/** Stores the unfinished runs of a command that was killed. `private-folders.ts` starts it. */

import { json } from 'node:stream/consumers';
import { Mask } from './mask.ts';
import type { StandbyOrder } from './private-folders.ts';
import { storeRestAndRemove } from './unstored-runs.ts';

const mask = new Mask();
let root: string | undefined;
for (const order of (await json(process.stdin)) as StandbyOrder[]) {
  if ('root' in order) root = order.root;
  else mask.addSecret(order.name, order.value);
}
if (root !== undefined) storeRestAndRemove(root, mask);
